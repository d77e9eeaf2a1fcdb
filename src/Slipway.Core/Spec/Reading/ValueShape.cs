using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Shapes;

/// <summary>
/// Allowed values at one position in cluster.yaml. The reader, the JSON Schema and the comments of a drafted file all come from
/// these, so they cannot say different things.
/// </summary>
internal abstract record ValueShape
{
    /// <summary>With its article, as in "a list".</summary>
    public abstract string Kind { get; }
}

/// <summary>Text of a certain form.</summary>
/// <param name="AnyScalar">True where an unquoted number or boolean is taken as the text that it is, as disk serials are often
/// digits.</param>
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

/// <summary>True or false, by any word that YAML 1.1 has for them.</summary>
/// <param name="OnlyTrue">For a key whose being there is the choice.</param>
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

/// <summary>A list of values of one shape; both counts included.</summary>
internal sealed record ListShape(ValueShape Item, int Least = 0, int Most = 256) : ValueShape
{
    public override string Kind => "a list";
}

/// <summary>A mapping whose keys the user chooses, such as labels or profiles.</summary>
internal sealed record MapShape(TextFormat Key, ValueShape Value) : ValueShape
{
    public override string Kind => "a mapping";
}

/// <summary>A mapping that others define: chart values or a piece of machine config.</summary>
internal sealed record FreeShape(string What) : ValueShape
{
    public override string Kind => $"a mapping ({What})";
}

/// <summary>A command line is a list of words, or a text of any number of lines.</summary>
internal sealed record CommandLineShape(ListShape Words) : ValueShape
{
    public override string Kind => "a list of arguments, or a command line as text";
}

/// <summary>Text or a mapping.</summary>
internal sealed record EitherShape(TextShape Text, ValueShape Mapping) : ValueShape
{
    public override string Kind => $"{Text.Kind} or {Mapping.Kind}";
}
