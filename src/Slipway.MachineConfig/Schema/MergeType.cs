namespace Slipway.MachineConfig.Schema;

/// <summary>The type information that merging needs about one field.</summary>
internal sealed record MergeType(MergeForm Form)
{
    public static MergeType Unknown { get; } = new(MergeForm.Unknown);

    public static MergeType Any { get; } = new(MergeForm.Any);

    /// <summary>The value of one argument of a Kubernetes component: a string or a list of strings.</summary>
    public static MergeType Argument { get; } = new(MergeForm.Unknown) { Format = ScalarFormat.Text };

    /// <summary>True if a map or list of this type can store null. For other types, the decoder omits nulls.</summary>
    public bool HoldsNil => Pointer || Form is MergeForm.Any or MergeForm.Map or MergeForm.List or MergeForm.Arguments;

    /// <summary>True for a pointer field, where absent differs from zero and an explicit zero overrides.</summary>
    public bool Pointer { get; init; }

    /// <summary>True for a list where Talos distinguishes empty from absent.</summary>
    public bool Optional { get; init; }

    /// <summary>True for a field with the replace tag: a value in the patch replaces the existing value.</summary>
    public bool Replace { get; init; }

    /// <summary>The type of the values of a map or the elements of a list.</summary>
    public MergeType Of
    {
        get => field ?? Unknown;
        init;
    }

    /// <summary>The format that the decoder requires.</summary>
    public ScalarFormat Format { get; init; }

    /// <summary>The smallest number that the field holds.</summary>
    public decimal Least { get; init; }

    /// <summary>The largest number that the field holds.</summary>
    public decimal Most { get; init; }

    /// <summary>
    /// The key fields of a keyed list in order of precedence, the fields of a certificate, or the names of an enumeration.
    /// </summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The name of an enum's zero value.</summary>
    public string Zero { get; init; } = "";

    public MergeStruct? Struct { get; init; }
}
