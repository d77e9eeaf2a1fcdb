namespace Slipway.MachineConfig.Schema;

/// <summary>The type of one field, as far as merging asks.</summary>
internal sealed record MergeType(MergeForm Form)
{
    public static MergeType Unknown { get; } = new(MergeForm.Unknown);

    public static MergeType Any { get; } = new(MergeForm.Any);

    /// <summary>The value of one argument of a Kubernetes component: a text, or a list of them.</summary>
    public static MergeType Argument { get; } = new(MergeForm.Unknown) { Format = ScalarFormat.Text };

    /// <summary>Whether null is a value of its own in a map or list of this type; elsewhere the decoder leaves it out.</summary>
    public bool HoldsNil => Pointer || Form is MergeForm.Any or MergeForm.Map or MergeForm.List or MergeForm.Arguments;

    /// <summary>Behind a pointer: absent differs from zero, and a zero that is there overrides.</summary>
    public bool Pointer { get; init; }

    /// <summary>A list of which Talos tells an empty one from none.</summary>
    public bool Optional { get; init; }

    /// <summary>Tagged replace: the right side, when there, takes the left side's place.</summary>
    public bool Replace { get; init; }

    /// <summary>The type of the values of a map or the elements of a list.</summary>
    public MergeType Of
    {
        get => field ?? Unknown;
        init;
    }

    /// <summary>The format that a value needs to be decoded.</summary>
    public ScalarFormat Format { get; init; }

    /// <summary>The smallest number that the field holds.</summary>
    public decimal Least { get; init; }

    /// <summary>The largest one.</summary>
    public decimal Most { get; init; }

    /// <summary>Keys of a keyed list in the order in which they are tried; fields of a certificate; names of an enumeration.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The name of an enum's zero value.</summary>
    public string Zero { get; init; } = "";

    public MergeStruct? Struct { get; init; }
}
