using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Shapes;

/// <summary>
/// Describes the allowed values at one position in cluster.yaml. The reader, the JSON Schema and the comments of a drafted file all derive
/// from these shapes, so they cannot disagree.
/// </summary>
internal closed record ValueShape
{
    /// <summary>The description in messages, with its article, such as "a list".</summary>
    public abstract string Kind { get; }
}

/// <summary>Text of a certain form.</summary>
/// <param name="AnyScalar">
/// True to read an unquoted number or boolean as text, for example for disk serial numbers that have only digits.
/// </param>
internal sealed record TextShape(TextFormat Format, bool AnyScalar = false) : ValueShape
{
    public override string Kind => Format.Name;
}

/// <summary>One of a few words.</summary>
internal sealed record ChoiceShape(params IReadOnlyList<string> Choices) : ValueShape
{
    public override string Kind => string.Join(", ", Choices.SkipLast(1)) + " or " + Choices[^1];

    /// <summary>Finds the choice that a text names, in any letter case. Tools for YAML 1.1 rewrite on and off as true and false.</summary>
    public string? Find(string text) =>
        Choices.FirstOrDefault(choice =>
            BooleanShape.Parse(text) switch
            {
                true => choice is "on",
                false => choice is "off" or "none" or "disabled",
                null => choice.Equals(text, StringComparison.OrdinalIgnoreCase),
            }
        );
}

/// <summary>A whole number; both ends included.</summary>
internal sealed record IntegerShape(int Minimum, int Maximum) : ValueShape
{
    public override string Kind => $"a whole number from {Minimum} to {Maximum}";
}

/// <summary>A boolean, in any spelling that YAML 1.1 allows.</summary>
/// <param name="OnlyTrue">True for a key that is either absent or true.</param>
internal sealed record BooleanShape(bool OnlyTrue = false) : ValueShape
{
    public override string Kind => OnlyTrue ? "true" : "true or false";

    public static bool? Parse(string text) =>
        text.ToLowerInvariant() switch
        {
            "true" or "yes" or "y" or "on" => true,
            "false" or "no" or "n" or "off" => false,
            _ => null,
        };
}

/// <summary>A list of values with the same shape. The minimum and maximum lengths are inclusive.</summary>
internal sealed record ListShape(ValueShape Item, int Least = 0, int Most = 256) : ValueShape
{
    public override string Kind => "a list";
}

/// <summary>A mapping whose keys the user chooses, such as labels or profiles.</summary>
internal sealed record MapShape(TextFormat Key, ValueShape Value) : ValueShape
{
    public override string Kind => "a mapping";
}

/// <summary>A mapping whose schema is defined elsewhere, such as Helm values or part of a machine config.</summary>
internal sealed record FreeShape(string What) : ValueShape
{
    public override string Kind => $"a mapping ({What})";
}

/// <summary>A command line, written as a list of words or as text with any number of lines.</summary>
internal sealed record CommandLineShape(ListShape Words) : ValueShape
{
    public override string Kind => "a list of arguments, or a command line as text";
}

/// <summary>Text or a mapping.</summary>
internal sealed record EitherShape(TextShape Text, ValueShape Mapping) : ValueShape
{
    public override string Kind => $"{Text.Kind} or {Mapping.Kind}";
}
