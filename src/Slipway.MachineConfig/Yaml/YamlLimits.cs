namespace Slipway.MachineConfig.Yaml;

/// <summary>
/// Resource limits for YAML input. YamlDotNet's node loader recurses: some 8,000 nested brackets overflow a 1.5 MiB stack,
/// which kills the process and cannot be caught, so depth is counted on the event stream before a node is built. All
/// limits count aliases as if what they stand for were written out, because whoever walks the nodes meets it that often.
/// </summary>
public sealed record YamlLimits
{
    public static YamlLimits Default { get; } = new();

    /// <summary>Characters in one text.</summary>
    public int Characters { get; init; } = 32 * 1024 * 1024;

    /// <summary>Nested collections.</summary>
    public int Depth { get; init; } = 100;

    /// <summary>Scalars and collections in one text.</summary>
    public int Nodes { get; init; } = 1_000_000;

    /// <summary>Accepts a repeated key and keeps its last value, as helm does.</summary>
    public bool LastKeyWins { get; init; }
}
