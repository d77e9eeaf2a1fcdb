namespace Slipway.MachineConfig.Validation.Expressions;

/// <summary>The type of an expression, by CEL's own name for it.</summary>
/// <param name="Element">The type of an indexed element or of an optional's value.</param>
internal sealed record CelType(string Name, CelType? Element = null)
{
    /// <summary>A type that is known only at run time, and so passes every check.</summary>
    public static CelType Any { get; } = new("dyn");

    public static CelType Bool { get; } = new("bool");

    public static CelType Int { get; } = new("int");

    public static CelType Uint { get; } = new("uint");

    public static CelType Double { get; } = new("double");

    public static CelType String { get; } = new("string");

    public static CelType Bytes { get; } = new("bytes");

    public static CelType Duration { get; } = new("duration");

    public static CelType List { get; } = new("list");

    public bool Fits(CelType other) => this == Any || other == Any || Name == other.Name;

    public override string ToString() => Name;
}
