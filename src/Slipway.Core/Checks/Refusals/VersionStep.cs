using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Refusals;

/// <summary>
/// Kubernetes and Cilium go forward one minor version at a time and never back: the API server reads what the former version wrote,
/// and no other (kubernetes.io/releases/version-skew-policy, docs.cilium.io "Upgrade Guide"). Patch releases go either way.
/// </summary>
internal static class VersionStep
{
    /// <param name="setting">The field of the spec, such as <c>kubernetes.version</c>.</param>
    /// <returns>Null when the step is allowed.</returns>
    public static ChangeRefusal? Refuse(
        string product,
        string setting,
        ReleaseVersion runs,
        ReleaseVersion wanted,
        IReadOnlyList<string> nodes
    )
    {
        var steps =
            wanted.Major == runs.Major ? wanted.Minor - runs.Minor
            : wanted.Major > runs.Major ? 2
            : -1;
        var next = $"v{runs.Major}.{runs.Minor + 1}";
        return steps switch
        {
            < 0 => new ChangeRefusal(
                nodes,
                $"{product} cannot be downgraded from {runs} to {wanted}: the older version may not read the newer data",
                $"{runs} or later",
                wanted.ToString(),
                $"set {setting} to {runs} in the spec"
            ),
            > 1 => new ChangeRefusal(
                nodes,
                $"{product} cannot be upgraded from {runs} to {wanted} in one step; upgrade one minor version at a time",
                $"a release of v{runs.Line} or {next}",
                wanted.ToString(),
                $"set {setting} to a release of {next}, run 'slipway up', then repeat with the next version"
            ),
            _ => null,
        };
    }
}
