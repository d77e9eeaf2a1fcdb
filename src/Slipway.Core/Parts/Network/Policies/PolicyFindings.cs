using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Policies;

/// <summary>Collects what is wrong with one policy; it has no file of its own, so findings carry the object's name.</summary>
internal sealed class PolicyFindings(ManifestId id, ReleaseVersion cilium, ICollection<Diagnostic> findings)
{
    /// <summary>The release that has to understand the policy.</summary>
    public ReleaseVersion Cilium => cilium;

    public void Error(string path, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Error, path, message, expected, hint);

    public void Warning(string path, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Warning, path, message, expected, hint);

    private void Add(Severity severity, string path, string message, string? expected, string? hint) =>
        findings.Add(Diagnostic.ForFile(id.ToString(), message, expected, hint) with { Severity = severity, Path = path });
}
