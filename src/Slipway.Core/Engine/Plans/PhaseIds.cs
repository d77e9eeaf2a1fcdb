using System.ComponentModel;

namespace Slipway.Core.Planning;

/// <summary>The IDs of the phases. <see cref="UpPhases"/> defines which phases a run has, and their order.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PhaseIds
{
    public const string Secrets = "secrets";
    public const string Connect = "connect";
    public const string Preflight = "preflight";
    public const string Registration = "registration";
    public const string Upgrade = "upgrade";
    public const string Kubernetes = "kubernetes";
    public const string Firewalls = "firewalls";
    public const string ControlPlanes = "control-planes";
    public const string Workers = "workers";
    public const string UpgradeInstalled = "upgrade-installed";
    public const string Install = "install";
    public const string Bootstrap = "bootstrap";
    public const string Etcd = "etcd";
    public const string Access = "access";
    public const string ControlPlane = "control-plane";
    public const string Uncordon = "uncordon";
    public const string Taints = "taints";
    public const string Cilium = "cilium";
    public const string Nodes = "nodes";
    public const string Policies = "policies";
    public const string Verify = "verify";

    internal const string FirewallRules = "firewall-rules";
    internal const string FirewallCleanup = "firewall-cleanup";
    internal const string Agents = "cilium-agents";
    internal const string Installers = "installers";
    internal const string ApiServers = "api-servers";
    internal const string BootEntries = "boot-entries";
    internal const string Cni = "cni";

    internal const string OldRules = "old-rules";

    internal const string KeptNetwork = "kept-network";
    internal const string InstallWorkers = "install-workers";
    internal const string UpgradeWorkers = "upgrade-workers";
    internal const string Spec = "spec";
    internal const string Reset = "reset";
    internal const string Restore = "restore";
    internal const string Drain = "drain";
    internal const string ValidatorSettings = "validator-settings";
    internal const string Keys = "keys";
    internal const string Validators = "validators";
    internal const string Identities = "identities";
    internal const string ValidatorRestart = "validator-restart";
    internal const string ValidatorStop = "validator-stop";
    internal const string ValidatorStart = "validator-start";
    internal const string ValidatorRun = "validator-run";
    internal const string ValidatorEmpty = "validator-empty";
    internal const string Votes = "votes";

    /// <summary>Returns the phase that applies machine config changes to the nodes of a role.</summary>
    internal static string ForRole(NodeRole role) => role == NodeRole.ControlPlane ? ControlPlanes : Workers;

    /// <summary>
    /// True if the phase changes only which machines the firewalls admit. It does so on every node, whatever the run's scope.
    /// </summary>
    internal static bool IsOfAddresses(string phase) => phase is Firewalls or FirewallCleanup;

    /// <summary>True if the phase acts only on validators and does not need access to the machines.</summary>
    internal static bool IsOfValidators(string phase) =>
        phase is Identities or ValidatorRestart or ValidatorStop or ValidatorStart or ValidatorRun or ValidatorEmpty;
}
