using Slipway.Core.Access;
using Slipway.Core.Access.Effects;
using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Effects;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Draining;
using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Installers.Effects;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.KubernetesUpgrades.Effects;
using Slipway.Core.Maintenance.Effects;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Registration;
using Slipway.Core.Registration.Effects;
using Slipway.Core.Secrets;
using Slipway.Core.Secrets.Effects;
using Slipway.Core.Upgrades;
using Slipway.Core.Upgrades.Effects;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core;

/// <summary>
/// The phases of 'slipway up' in execution order, for a new cluster and for every later change. Each phase has an ID, a title, a pure
/// planner (null if the phase only checks or waits) and a factory for the class that executes it. 'plan' prints the planners' actions, 'up'
/// applies them, and 'status' evaluates the conditions that the phases verify.
/// </summary>
internal static class UpPhases
{
    public static IReadOnlyList<PhaseDefinition> Phases { get; } =
    [
        new(PhaseIds.Connect, "Connect and identify nodes", null, run => new UpConnectPhase(run)),
        new(PhaseIds.Preflight, "Preflight", null, Preflight),
        new(PhaseIds.Installers, InstallerPhase.Title, InstallerPlanner.Plan, InstallerPhase.For) { ReachesOthers = true },
        new(PhaseIds.Secrets, "Secrets", SecretsPlanner.Plan, SecretsPhase.For),
        new(PhaseIds.ApiServers, "Repair API servers that do not start", KubernetesPlanner.PlanRepairs, KubernetesPhase.ForRepairs),
        new(PhaseIds.Firewalls, "Admit the nodes in all firewalls", FirewallPlanner.PlanAdmissions, FirewallsPhase.ForAdmissions)
        {
            ReachesOthers = true,
        },
        new(PhaseIds.FirewallRules, "Change firewall rules", FirewallPlanner.PlanRules, FirewallsPhase.ForRules),
        new(PhaseIds.Registration, "Register nodes missing in Kubernetes", RegistrationPlanner.Plan, RegistrationPhase.For),
        new(PhaseIds.Cni, "Install Cilium before any reboot", PlanCni, run => CniPhase.For(run, () => ThrowIfHarmful(run))),
        new(PhaseIds.ValidatorSettings, "Change the settings of validators", ValidatorPlanner.Update, run =>
            ValidatorsPhase.For(run, ValidatorStage.BeforeNodes)
        ),
        new(PhaseIds.BootEntries, "Repair default boot entries", BootEntryPlanner.Plan, BootEntryPhase.For),
        new(PhaseIds.Upgrade, "Upgrade installed nodes", UpgradePlanner.BeforeConfig, run =>
            UpgradePhase.For(run, UpgradeStage.BeforeConfig)
        ),
        new(PhaseIds.Kubernetes, "Upgrade Kubernetes", KubernetesPlanner.Plan, KubernetesPhase.For),
        new(PhaseIds.ControlPlanes, "Configure control planes one at a time", ConfigPlanner.ControlPlanes, ControlPlanesPhase.For),
        new(PhaseIds.Workers, "Configure workers", ConfigPlanner.Workers, WorkersPhase.For),
        new(PhaseIds.Install, "Install and reboot", null, run => InstallPhase.For(run, isAfterBootstrap: false)),
        new(PhaseIds.KeptNetwork, "Delete networks that were kept for a wipe", KeptNetwork.Plan, KeptNetworkPhase.For),
        new(PhaseIds.UpgradeInstalled, "Upgrade nodes that needed a new config first", BootstrapOrder.UpgradesBefore, run =>
            UpgradePhase.For(run, UpgradeStage.AfterConfig)
        ),
        new(PhaseIds.Bootstrap, "Bootstrap etcd", BootstrapPlanner.Plan, BootstrapPhase.For),
        new(PhaseIds.InstallWorkers, "Wait for new workers", null, run => new NewWorkersPhase(run)),
        new(PhaseIds.Etcd, "etcd members", null, EtcdPhase.For),
        new(PhaseIds.Access, "Write talosconfig and kubeconfig", AccessPlanner.Plan, AccessPhase.For),
        new(PhaseIds.ControlPlane, "Kubernetes control plane", null, ControlPlanePhase.For),
        new(PhaseIds.UpgradeWorkers, "Upgrade new workers", BootstrapOrder.UpgradesAfter, run =>
            UpgradePhase.For(run, UpgradeStage.AfterConfig)
        ),
        new(PhaseIds.OldRules, "Reboot nodes that ran another pod network", CniReplacement.PlanReboots, CniReplacementRebootPhase.For),
        new(PhaseIds.Uncordon, "Uncordon nodes that a run has drained", UncordonPlanner.Plan, UncordonPhase.For),
        new(PhaseIds.Taints, "Taints of workers", TaintPlanner.Plan, TaintsPhase.For),
        new(PhaseIds.Cilium, "Install Cilium", CiliumPlanner.Plan, run => CiliumPhase.For(run, () => ThrowIfHarmful(run))),
        new(PhaseIds.Nodes, "Nodes ready", null, NodesPhase.For),
        new(PhaseIds.FirewallCleanup, "Close the firewalls to vacant addresses", FirewallPlanner.PlanCleanup, FirewallsPhase.ForCleanup)
        {
            ReachesOthers = true,
        },
        new(PhaseIds.Policies, "Network policies", PolicyPlanner.Plan, PoliciesPhase.For),
        new(PhaseIds.Agents, EnforcementPhase.Title, EnforcementPlanner.Plan, EnforcementPhase.For),
        new(PhaseIds.Keys, "Store the keys of validators", IdentitySecrets.Plan, run =>
            IdentitySecretsPhase.For(run, () =>
                HarmfulChangesCheck.ThrowIfAny([.. IdentitySecrets.FindRefusals(run.Wanted, run.Facts.Snapshot())])
            )
        ),
        new(PhaseIds.Validators, "Start validators", ValidatorPlanner.Create, run => ValidatorsPhase.For(run, ValidatorStage.Objects)),
        new(PhaseIds.ValidatorRestart, "Restart validators", ValidatorPlanner.Restart, run =>
            ValidatorRestartPhase.For(run, isAsked: false)
        )
        {
            FollowsStatefulSetCreation = true,
        },
        new(PhaseIds.Identities, "Give staked identities a holder", IdentitySecrets.PlanHolders, run =>
            ValidatorsPhase.For(run, ValidatorStage.Identities)
        ),
        new(PhaseIds.Verify, "Verify", null, VerifyPhase.For),
    ];

    /// <summary>Creates the phase that runs these checks, in order, before the first change.</summary>
    public static PreflightPhase Preflight(RunContext run) =>
        new(
            LocalFacts.For(run),
            [
                HarmfulChangesCheck.For(run),
                MaintenanceCheck.For(run),
                .. InstallChecks(run, wipes: false),
                LockoutCheck.For(run),
                ClockComparison.For(run),
                PreflightCheckup.For(run),
                ConfigDryRun.For(run),
            ]
        );

    /// <summary>Creates the checks of the files and services that an installation needs.</summary>
    public static IReadOnlyList<IPreflightCheck> InstallChecks(RunContext run, bool wipes) =>
        [ArchiveCheck.For(run, wipes), HelmCheck.For(run), SchematicRegistration.For(run)];

    /// <summary>Creates a gatherer for the facts that the planners of all phases need.</summary>
    public static FactGatherer Gatherer(RunContext run) =>
        // The sequence must stay lazy: creating the last phase calls this method again.
        FactGatherer.For(
            run,
            FirewallPlanner.Others(run.Wanted),
            Phases.Select(phase => phase.Create(run).Objects).OfType<ObjectFacts>(),
            VacantAddressFacts.For(run).ObserveAsync
        );

    private static void ThrowIfHarmful(RunContext run) => HarmfulChangesCheck.ThrowIfAny(run.Wanted, run.Facts);

    private static IReadOnlyList<PlannedAction> PlanCni(DesiredState desired, ObservedState observed)
    {
        var later = Phases.SkipWhile(phase => phase.Id != PhaseIds.Cni).Skip(1).TakeWhile(phase => phase.Id != PhaseIds.Cilium);
        return CniReplacement.PlanInstall(desired, observed, () => later.SelectMany(phase => phase.Plan(desired, observed)));
    }
}
