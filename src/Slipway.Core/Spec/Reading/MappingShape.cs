namespace Slipway.Core.Spec.Shapes;

/// <summary>A mapping whose keys are known.</summary>
internal sealed record MappingShape(params IReadOnlyList<KeyShape> Keys) : ValueShape
{
    /// <summary>Keys of which one and only one must be there; none when empty.</summary>
    public IReadOnlyList<string> ExactlyOne { get; init; } = [];

    /// <summary>True where the name alone says something, so that <c>name:</c> means <c>name: {}</c>.</summary>
    public bool MayBeEmpty { get; init; }

    /// <summary>Says what to write in the place of an unknown key that people often try, or returns null.</summary>
    public Func<string, string?>? HintForKey { get; init; }

    public override string Kind => "a mapping";

    public KeyShape? Find(string name) => Keys.FirstOrDefault(key => key.Name == name);
}

/// <summary>One key of a mapping.</summary>
/// <param name="Description">One or two sentences: in editors as the tooltip, in a drafted file as the comment.</param>
/// <param name="Default">As JSON, for editors; null when the key is required or when leaving it out means "nothing".</param>
internal sealed record KeyShape(string Name, ValueShape Shape, string Description, string? Default = null, bool Required = false);
