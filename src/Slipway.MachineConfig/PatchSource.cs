using Slipway.MachineConfig.Documents;

namespace Slipway.MachineConfig;

/// <summary>One config or patch and the name that findings give it: a file name, or <c>cluster.yaml</c> for an inline one.</summary>
public sealed record PatchSource(string Name, string Text)
{
    /// <summary>True for text that Slipway generated. The user has no such file, so findings do not refer to its lines.</summary>
    public bool IsGenerated { get; init; }

    /// <summary>True if the file is encrypted, and this is its plain text.</summary>
    internal bool IsDecrypted { get; init; }

    /// <summary>The cached documents of the text, when many nodes share it.</summary>
    internal ParsedSharedPatch? Read { get; init; }
}
