using Slipway.Core.Access.Effects;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Configs.Effects;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Installers.Effects;
using Slipway.Core.KubernetesUpgrades.Effects;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Maintenance.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Registration.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Secrets.Effects;
using Slipway.Core.Upgrades;
using Slipway.Core.Upgrades.Effects;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Running;

/// <summary>
/// Puts a run together: only the entry points of runs use it. Other classes get what they use by constructor.
/// </summary>
internal sealed class RunParts(RunContext run)
{
    // One of each for the whole run: they remember something.
    public RunState State => field ??= new(run.Desired);

    public RunLog Log => field ??= new(new CompositeReporter(run.Ports.Reporter, new JournalReporter(run.Journal)), run.Ports.Time);

    public EffectRecorder Effects => field ??= new(run.Journal, Log, run.Ports.Time, run.Approved, Windows, Lock);

    public InstallWatch Installs => field ??= new(Fleet, Log, Clock);

    public FailingServices Services => field ??= new(Fleet, State, Log, Clock);

    private MaintenanceGate Windows => new(run.Desired.Spec.MaintenanceWindows, Clock);

    public MaintenanceCheck Maintenance => new(Windows, State);

    public ClusterLock Lock => field ??= new(Kubernetes, run.Folder, State, Log, Clock);

    public ICluster Kubernetes => field ??= run.Ports.Clusters.Connect(run.Desired.Kubernetes);

    public ITalosFleet Fleet => run.Ports.Fleet;

    public RunOptions Options => run.Options;

    public RunClock Clock => new(run.Ports.Time, run.Options);

    // Parts that only read.
    public LocalFacts LocalFacts => new(run.Folder, State, run.Ports.Time);

    public NodeFacts NodeFacts => new(Fleet, State, Clock);

    public KubernetesFacts KubernetesFacts => new(Kubernetes, State, Clock);

    private CiliumFacts CiliumFacts => new(Kubernetes, KubernetesFacts, State);

    private PolicyFacts PolicyFacts => new(Kubernetes, KubernetesFacts, State, run.Ports.Time);

    // Lazy, because the last phase has a gatherer itself.
    private IEnumerable<ObjectFacts> Objects => DayZero.Phases.Select(phase => phase.Create(this).Objects).OfType<ObjectFacts>();

    public FactGatherer Facts => new(LocalFacts, NodeFacts, KubernetesFacts, Objects, State);

    public FingerprintGate Gate => new(KubernetesFacts, State);

    private RegisteredNodes RegisteredNodes => new(Kubernetes, State);

    public MountedVolumes Volumes => new(Fleet, State, Clock);

    public NodeWaiter Waiter => new(Fleet, Services, State, Log, Clock);

    public DownRequest DownRequest => new(Waiter, Clock);

    private NodeConnector Connector => new(Waiter, Gate, State, Log, Clock);

    private CheckupConditions Checkups => new(Fleet, NodeFacts, State, Log, Clock);

    private BootstrapFile BootstrapFile => new(run.Folder);

    private UpgradeFile UpgradeFile => new(run.Folder);

    public ResetFile Resets => new(run.Folder);

    // Parts that change nodes.
    private DrainingApi DrainingApi => new(KubernetesFacts, State);

    public NodeDrain Drain =>
        new(
            new RegisteredName(DrainingApi, State, Clock),
            new KubernetesDrain(Kubernetes, DrainingApi, State, Log, Clock),
            new ValidatorGate(new AgentPods(Kubernetes, State), CiliumFacts, State, Log, Clock),
            State,
            Effects,
            Options
        );

    public EtcdBackup Backup => new(Fleet, run.Journal, State, Effects, Log);

    private QuorumGuard Quorum => new(NodeFacts, State, Log, Clock);

    private DrainedReboot DrainedReboot => new(Quorum, Drain, Fleet, Log);

    private ControlPlanePods Pods => new(Fleet, State, Log, Clock);

    private ConfigSender Sender => new(Fleet, Connector, State, Log, Clock);

    private ManifestApplier Applier => new(Kubernetes, State, Clock);

    private ConfigChangeGuard ConfigGuard => new(Drain, State, Options);

    private SettledNode SettledNode => new(Connector, Waiter, Options);

    private NodeReboot NodeReboot => new(Fleet, DownRequest, Effects, Log);

    private EtcdStarter EtcdStarter => new(Fleet, BootstrapFile, Services, State, Log, Clock);

    private CiliumInstaller CiliumInstaller => new(run.Ports.Helm, CiliumFacts, State, Log, Clock);

    private CiliumStatus CiliumStatus => new(Kubernetes, RegisteredNodes, State, Options);

    private NodeRestarter Restarter => new(SettledNode, Drain, DrainedReboot, NodeReboot, Waiter, Effects, Options);

    private NodeConfigurer Configurer =>
        new(
            Connector,
            new ConfigRecord(State, UpgradeFile, Effects),
            new ConfigDelivery(
                new NetworkChanger(new NetworkTrialRunner(Fleet, Waiter, State, Log, Clock), Sender, State, Effects),
                DrainedReboot,
                Sender,
                NodeReboot,
                Log
            ),
            new ConfiguredNode(Waiter, Pods, Drain, State, Options),
            Installs,
            Effects
        );

    // The phases, in their order.
    public ConnectPhase Connect => new(Connector, NodeFacts, Gate, State, Log);

    public PreflightPhase Preflight =>
        new(
            LocalFacts,
            [
                new HarmfulChangesCheck(NodeFacts, KubernetesFacts, CiliumFacts, PolicyFacts, State, Log),
                Maintenance,
                .. InstallChecks,
                new ClockComparison(Fleet, State, Log, Clock),
                new PreflightCheckup(Fleet, State, Log),
                ConfigDryRun,
            ]
        );

    /// <summary>Checks of the files and services that an installation needs.</summary>
    private IReadOnlyList<IPreflightCheck> InstallChecks =>
        [
            new ArchiveCheck(State),
            new HelmCheck(run.Ports.Helm, run.Journal, State),
            new SchematicRegistration(run.Ports.Factory, State, Log),
        ];

    public ReinstallCheck Reinstall => new(Connect, InstallChecks, ConfigDryRun);

    private ConfigDryRun ConfigDryRun => new(Fleet, State, Log, Clock);

    public SecretsPhase Secrets => new(LocalFacts, State, Effects);

    public RegistrationPhase Registration => new(Fleet, KubernetesFacts, State, Effects, Clock);

    public UpgradePhase Upgrade => CreateUpgrade(UpgradeStage.BeforeConfig);

    public UpgradePhase UpgradeInstalled => CreateUpgrade(UpgradeStage.AfterConfig);

    private UpgradePhase CreateUpgrade(UpgradeStage stage)
    {
        var images = new NodeImages(Fleet, UpgradeFile, State, Effects, Log);
        var installer = new ImageInstaller(images, new UpgradeRequest(Fleet, Waiter, Log, Clock), Drain, DrainedReboot);
        var upgrader = new NodeUpgrader(installer, new UpgradeResult(stage, State), Waiter, Drain, Options);
        var upgrade = new NodeUpgrade(stage, SettledNode, upgrader, State, Effects, Log);
        var order = new UpgradeOrder(new UpgradeGuard(Drain, State), Backup, Quorum, upgrade, State, Clock);
        return new UpgradePhase(LocalFacts, SettledNode, order, State, Clock);
    }

    public KubernetesPhase KubernetesUpgrade =>
        new(
            Connector,
            new ImageDistribution(Fleet, State, Log, Clock),
            Backup,
            new KubernetesReplacement(Connector, Sender, State, Effects, Log),
            Pods,
            new KubeletReturn(KubernetesFacts, Services, State, Log, Clock),
            State
        );

    public FirewallsPhase Firewalls => new(NodeFacts, Sender, State, Effects, Clock);

    public ControlPlanesPhase ControlPlanes =>
        new(Connector, ConfigGuard, new ControlPlanePreparation(Pods, Backup, BootstrapFile, State), Configurer, State);

    public WorkersPhase Workers =>
        new(Connector, ConfigGuard, Configurer, new ValidatorFacts(Kubernetes, KubernetesFacts, State), State, Clock);

    public InstallPhase Install => new(Waiter, Installs, Checkups, State, Log, Clock);

    public BootstrapPhase Bootstrap =>
        new(LocalFacts, new BootstrapFacts(Connector, NodeFacts, BootstrapFile, State, Clock), EtcdStarter, Effects);

    public EtcdPhase Etcd => new(NodeFacts, State, Options);

    public AccessPhase Access => new(LocalFacts, State, run.Folder, Effects);

    public ControlPlanePhase ControlPlane => new(KubernetesFacts, Fleet, State, Options);

    public UncordonPhase Uncordon => new(KubernetesFacts, Kubernetes, State, Effects);

    private PolicyModeChange PolicyMode =>
        new(Policies, new EnforcementTrial(Fleet, new AgentPods(Kubernetes, State), State, Effects, Log, Clock), State);

    public CiliumPhase Cilium => new(CiliumInstaller, PolicyMode, CiliumStatus, State, Effects);

    public NodesPhase Nodes => new(RegisteredNodes, State, Options);

    public FilterSettingsSender FilterSender => new(Fleet, State, Effects, Log, Clock);

    public EnforcementStop EnforcementStop => new(Kubernetes, Effects);

    public PoliciesPhase Policies =>
        new(PolicyFacts, Applier, new PolicyStatus(Kubernetes, State, Options), EnforcementStop, State, Effects, Log);

    public VerifyPhase Verify =>
        new(
            new ConvergedCheck(Facts, State),
            new ReplacedNetworking(Kubernetes),
            new PoliciesInForce(Kubernetes, State),
            new FilterConditions(Fleet, State, Clock),
            Checkups,
            new EvidenceWarnings(Kubernetes, State, Effects, Log, Clock),
            Volumes,
            BootstrapFile,
            Options
        );

    // The phases of other runs.
    public PreflightPhase FormerConfigs => new(LocalFacts, [ConfigDryRun]);

    /// <param name="snapshot">Path of the file.</param>
    /// <param name="planned">etcd as the plan showed it.</param>
    public EtcdRestorePhase RestoreEtcd(string snapshot, PlannedEtcd planned) =>
        new(
            LocalFacts,
            Connector,
            new RestoreGuard(planned, NodeFacts, Fleet, Backup, State),
            new EtcdRecovery(snapshot, new EtcdDataWipe(Fleet, DownRequest, Waiter, Log, Options), Lock, EtcdStarter, State, Effects),
            new KubeletRestart(Fleet, Effects, Clock),
            State
        );

    /// <param name="otherEntry">Boots the system from before the last upgrade.</param>
    public RebootPhase Reboot(IReadOnlyCollection<string> nodes, bool otherEntry) =>
        new(nodes, LocalFacts, KubernetesFacts, Connector, new RebootOrder(otherEntry, Drain, Restarter, State, Options), State);

    public CiliumRollbackPhase RollBackCilium(int revision) => new(revision, CiliumInstaller, PolicyMode, CiliumStatus, State, Effects);
}
