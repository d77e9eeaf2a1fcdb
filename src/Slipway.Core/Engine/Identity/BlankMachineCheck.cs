using System.ComponentModel;
using System.Text.RegularExpressions;
using Slipway.Core.Etcd;

namespace Slipway.Core.Identity;

/// <summary>
/// Decides whether a machine in maintenance mode may receive a node's config. An impostor can respond at any address with any UUID and
/// serial number. Only the key cannot be copied, so the proof is a fingerprint that an operator compared with the console.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class BlankMachineCheck
{
    /// <summary>
    /// A hint that explains when a fingerprint changes (Talos: controllers/secrets/api.go, reconcileMaintenance). It refers the operator to
    /// a log line, because the console's <c>--cert-fingerprint</c> example is printed once and never updated.
    /// </summary>
    public const string KeyRenewal =
        "A machine in maintenance mode creates a new key at each boot, every 12 hours, when its clock is set, and when its address or "
        + "hostname changes. The current fingerprint is in the last line 'server certificate issued' on its console";

    /// <summary>Lists the machines whose fingerprint an operator must confirm before they get their config.</summary>
    public static IReadOnlyList<UnprovenMachine> Find(ClusterSpec spec, IEnumerable<NodeSpec> nodes, ObservedState observed) =>
        Find(spec, nodes, observed, isBootstrapped: EtcdBootstrap.HasHappened(spec, observed) == true);

    /// <param name="isBootstrapped">False if the machines are to form a new cluster.</param>
    internal static IReadOnlyList<UnprovenMachine> Find(
        ClusterSpec spec,
        IEnumerable<NodeSpec> nodes,
        ObservedState observed,
        bool isBootstrapped
    ) =>
        [
            .. from node in nodes
            let seen = observed.Nodes.GetValueOrDefault(node.Name)
            where seen is { Fingerprint: not null, Mode: not NodeMode.Configured } && seen.Fingerprint != node.MaintenanceFingerprint
            let reason = FindReasonToConfirm(spec, node, observed, isBootstrapped)
            where reason is not null
            select new UnprovenMachine(node, seen.Fingerprint!, reason) { Address = seen.Machine.Lease ?? node.Address },
        ];

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        Find(desired.Spec, desired.ActiveNodes, observed).Select(Warn);

    internal static string Warn(UnprovenMachine machine) => $"{machine}; 'slipway up' sends it nothing until you confirm the fingerprint";

    /// <summary>Hides fingerprints in the daemon's messages. An approval proves nothing if its fingerprint was copied from them.</summary>
    public static string HideFingerprints(string text) => Fingerprint().Replace(text, "(hidden)");

    private static string? FindReasonToConfirm(ClusterSpec spec, NodeSpec node, ObservedState observed, bool isBootstrapped)
    {
        if (node.MaintenanceFingerprint is { } pinned)
        {
            return $"its fingerprint differs from the expected {pinned}";
        }

        if (node.Role == NodeRole.ControlPlane)
        {
            return "the spec has no fingerprint for it (required for control planes, because their config contains all CA keys)";
        }

        if (spec.GetsKeys(node) && !observed.Local.WipedByThisRun.Contains(node.Name))
        {
            return "the spec has no fingerprint for it (required for a node that gets a validator's staked key)";
        }

        // A worker that Slipway has wiped needs no confirmation, even if its Node was kept.
        if (!isBootstrapped || observed.Local.Wiped.Contains(node.Name))
        {
            return null;
        }

        if (observed.Cluster.Nodes is null)
        {
            return "the Kubernetes API does not respond, so it is unknown whether this machine was a node of the cluster before";
        }

        return observed.Cluster.NodeFor(node) is null
            ? null
            : "it was a node of this cluster before: either it was wiped, or another machine has its address";
    }

    [GeneratedRegex("(?<![A-Za-z0-9+/])[A-Za-z0-9+/]{43}=", RegexOptions.CultureInvariant)]
    private static partial Regex Fingerprint();
}

/// <param name="Fingerprint">The fingerprint that the machine presents.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record UnprovenMachine(NodeSpec Node, string Fingerprint, string Reason)
{
    /// <summary>The address at which the machine responded.</summary>
    internal string Address { get; init; } = Node.Address;

    /// <summary>The option with which an operator confirms the fingerprint.</summary>
    internal string TrustOption => $"--trust-fingerprint {Node.Name}={Fingerprint}";

    public override string ToString() => $"{Node.Name} ({Address}) is in maintenance mode with the fingerprint {Fingerprint}, and {Reason}";
}
