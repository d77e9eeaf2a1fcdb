namespace Slipway.Core.Spec.Shapes;

/// <summary>A mapping whose keys are known.</summary>
internal sealed record MappingShape(params IReadOnlyList<KeyShape> Keys) : ValueShape
{
    /// <summary>Keys of which exactly one must be present; empty if there is no such constraint.</summary>
    public IReadOnlyList<string> ExactlyOne { get; init; } = [];

    /// <summary>True if the key is meaningful without a value, so that <c>name:</c> means <c>name: {}</c>.</summary>
    public bool MayBeEmpty { get; init; }

    /// <summary>Returns advice for an unknown key that users often try, or null.</summary>
    public Func<string, string?>? HintForKey { get; init; }

    public override string Kind => "a mapping";

    public KeyShape? Find(string name) => Keys.FirstOrDefault(key => key.Name == name);
}

/// <summary>One key of a mapping.</summary>
/// <param name="Description">One or two sentences, shown as the tooltip in editors and as the comment in a drafted file.</param>
/// <param name="Default">The default as JSON, for editors; null if the key is required or has no default.</param>
internal sealed record KeyShape(string Name, ValueShape Shape, string Description, string? Default = null, bool Required = false);
