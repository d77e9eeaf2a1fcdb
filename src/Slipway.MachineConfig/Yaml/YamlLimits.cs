namespace Slipway.MachineConfig.Yaml;

/// <summary>
/// Resource limits for YAML input. YamlDotNet's node loader is recursive, and about 8,000 nested brackets overflow a 1.5 MiB stack, which
/// kills the process and cannot be caught. Depth is therefore counted on the event stream, before any node is built. All limits count
/// aliases as if expanded, because code that walks the nodes visits each occurrence.
/// </summary>
public sealed record YamlLimits
{
    public static YamlLimits Default { get; } = new();

    /// <summary>The maximum number of characters in one text.</summary>
    public int Characters { get; init; } = 32 * 1024 * 1024;

    /// <summary>The maximum nesting depth of collections.</summary>
    public int Depth { get; init; } = 100;

    /// <summary>The maximum number of scalars and collections in one text.</summary>
    public int Nodes { get; init; } = 1_000_000;

    /// <summary>Accepts a repeated key and keeps its last value, as helm does.</summary>
    public bool LastKeyWins { get; init; }
}
