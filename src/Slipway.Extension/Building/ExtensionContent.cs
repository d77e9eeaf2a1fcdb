namespace Slipway.Extension.Building;

/// <summary>Files that are added to the extension, besides those in <c>image/</c>.</summary>
public sealed record ExtensionContent
{
    /// <summary>The node agent: a static executable for Linux.</summary>
    public required ReadOnlyMemory<byte> Agent { get; init; }

    /// <summary>The agent's file name, for findings.</summary>
    public required string AgentFile { get; init; }

    /// <summary>The compiled XDP program: a BPF object.</summary>
    public required ReadOnlyMemory<byte> XdpObject { get; init; }

    public required string XdpObjectFile { get; init; }

    /// <summary>The notices of the third-party code in the agent, as text; null leaves the file out.</summary>
    internal byte[]? Notices { get; init; }
}
