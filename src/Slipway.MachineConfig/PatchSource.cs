using Slipway.MachineConfig.Documents;

namespace Slipway.MachineConfig;

/// <summary>
/// The text of a config or patch, with the name that identifies it in findings: a file name, or <c>cluster.yaml</c> for an inline patch.
/// </summary>
public sealed record PatchSource(string Name, string Text)
{
    /// <summary>True for text that Slipway generated. The user has no such file, so findings do not refer to its lines.</summary>
    public bool IsGenerated { get; init; }

    /// <summary>True if the source file is encrypted and <see cref="Text"/> is its decrypted content.</summary>
    internal bool IsDecrypted { get; init; }

    /// <summary>The cached documents of the text, when many nodes share it.</summary>
    internal ParsedSharedPatch? Read { get; init; }
}
