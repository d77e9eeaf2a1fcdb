using System.CommandLine;
using Slipway.Cli.Commands.Access;
using Slipway.Cli.Commands.Checks;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Commands.Configs;
using Slipway.Cli.Commands.Exporting;
using Slipway.Cli.Commands.Filter;
using Slipway.Cli.Commands.Importing;
using Slipway.Cli.Commands.Installers;
using Slipway.Cli.Commands.Network;
using Slipway.Cli.Commands.Nodes;
using Slipway.Cli.Commands.Recovery;
using Slipway.Cli.Commands.Validators;

namespace Slipway.Cli.Commands;

/// <summary>All commands of slipway.</summary>
internal static class CommandTree
{
    /// <param name="rehearse">
    /// The implementation of 'rehearse', passed by the separate simulator executable. If null, 'rehearse' launches that executable.
    /// </param>
    public static RootCommand Build(SlipwayCommand? rehearse = null)
    {
        var root = new RootCommand(
            "Slipway turns Talos Linux machines into a Kubernetes cluster for Solana validators, and keeps it "
                + "healthy. It patches the machine configs through the Talos API, and adds an XDP filter that rate "
                + "limits floods. It installs Cilium as the CNI and kube-proxy replacement, with Hubble and network "
                + "policies. You describe the cluster in cluster.yaml, which is called the spec."
        )
        {
            new InitCommand(),
            new ImportCommand(),
            new ExportCommand(),
            new PlanCommand(),
            new UpCommand(),
            new StatusCommand(),
            new RollbackCommand(),
            new CommandGroup(
                "etcd",
                "Show the status of etcd, take snapshots and restore them",
                new EtcdStatusCommand(),
                new EtcdSnapshotCommand(),
                new EtcdRestoreCommand()
            ),
            new NodesCommand(),
            new ServiceCommand(),
            new LogsCommand(),
            new DmesgCommand(),
            new EventsCommand(),
            new RebootCommand(),
            new CommandGroup(
                "node",
                "Add, remove, replace and reset nodes",
                new NodeAddCommand(),
                new NodeRemoveCommand(),
                new NodeReplaceCommand(),
                new NodeResetCommand()
            ),
            new ReprovisionCommand(),
            new DiscoverCommand(),
            new DoctorCommand(),
            new VerifyCommand(),
            new FlowsCommand(),
            new SupportCommand(),
            new CommandGroup("hubble", "Open the Hubble UI, which shows the cluster's network flows", new HubbleUiCommand()),
            new ServeCommand(),
            new ApproveCommand(),
            new PauseCommand(),
            new ResumeCommand(),
            new MonitoringCommand(),
            rehearse ?? new RehearsalCommand(),
            new ValidateCommand(),
            new SchemaCommand(),
            new SchematicCommand(),
            new BootScriptCommand(),
            new VersionsCommand(),
            new CommandGroup(
                "config",
                "Render, patch, compare and validate Talos machine configs",
                new ConfigRenderCommand(),
                new ConfigPatchCommand(),
                new ConfigDiffCommand(),
                new ConfigValidateCommand(),
                new ConfigRedactCommand()
            ),
            new CommandGroup(
                "secrets",
                "Generate or show a cluster's secrets file",
                new SecretsGenerateCommand(),
                new SecretsShowCommand()
            ),
            new CommandGroup(
                "extension",
                "Build the XDP filter's Talos system extension, and installers that include it",
                new ExtensionBuildCommand(),
                new ExtensionCheckCommand(),
                new ExtensionPushCommand(),
                new ExtensionInstallerCommand()
            ),
            new CommandGroup(
                "xdp",
                "Inspect the XDP filter and its rate limits, and change its mode",
                new XdpStatusCommand(),
                new XdpReportCommand(),
                new XdpTopCommand(),
                new XdpPeersCommand(),
                new XdpLimitsCommand(),
                new XdpExplainCommand(),
                new XdpModeCommand()
            ),
            new CommandGroup(
                "cilium",
                "Show Cilium's Helm values and manifests, and compare them with the cluster",
                new CiliumValuesCommand(),
                new CiliumRenderCommand(),
                new CiliumDiffCommand()
            ),
            new CommandGroup(
                "policy",
                "Show, simulate and enforce the network policies, or return to audit mode",
                new PolicyRenderCommand(),
                new PolicySimulateCommand(),
                new PolicyEnforceCommand(),
                new PolicyAuditCommand()
            ),
            new CommandGroup(
                "validator",
                "Inspect, stop and restart validators, and move an identity to a spare node",
                new ValidatorManifestCommand(),
                new ValidatorArgumentsCommand(),
                new ValidatorStatusCommand(),
                new ValidatorLogsCommand(),
                new ValidatorRestartCommand(),
                new ValidatorStopCommand(),
                new ValidatorStartCommand(),
                new ValidatorRunCommand(),
                new ValidatorEmptyCommand(),
                new ValidatorSwitchCommand(),
                new ValidatorRemoveCommand()
            ),
            new CommandGroup("bench", "Benchmark a running cluster against its performance targets", new BenchNetworkCommand()),
            new TalosconfigCommand(),
            new KubeconfigCommand(),
            new CompletionCommand(),
            new VersionCommand(),
        };
        // Help always shows the name 'slipway', regardless of which executable hosts the commands.
        root.HelpName = "slipway";
        return root;
    }
}
