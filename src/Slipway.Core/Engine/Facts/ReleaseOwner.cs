namespace Slipway.Core.Cilium;

/// <summary>The tool that manages a running Cilium instead of Slipway.</summary>
/// <param name="Mark">The key of its label or annotation on the DaemonSet; null when only the spec names the owner.</param>
internal sealed record ReleaseOwner(CiliumOwner Tool, string? Mark = null, bool IsAnnotation = false)
{
    /// <summary>The tool's name for use in messages.</summary>
    public string Name =>
        Tool switch
        {
            CiliumOwner.Flux => "Flux",
            CiliumOwner.ArgoCd => "Argo CD",
            _ => "another tool",
        };

    /// <summary>The value of <c>cilium.owner</c>.</summary>
    public string Key => Tool.ToString().ToLowerInvariant();
}
