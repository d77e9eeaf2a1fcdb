using Slipway.MachineConfig.Documents;

namespace Slipway.MachineConfig;

/// <summary>One config or patch and the name that findings give it: a file name, or <c>cluster.yaml</c> for an inline one.</summary>
public sealed record PatchSource(string Name, string Text)
{
    /// <summary>True for a text that Slipway made. The user has no file of it, so findings name none of its lines.</summary>
    public bool IsGenerated { get; init; }

    /// <summary>True if the file is encrypted, and this is its plain text.</summary>
    internal bool IsDecrypted { get; init; }

    /// <summary>The documents of the text, when it is for many nodes.</summary>
    internal ReadPatch? Read { get; init; }
}
