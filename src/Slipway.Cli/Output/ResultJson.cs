using System.Text.Json.Serialization;
using Slipway.Cli.Commands;
using Slipway.Cli.Commands.Access;
using Slipway.Cli.Commands.Checks;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Commands.Configs;
using Slipway.Cli.Commands.Filter;
using Slipway.Cli.Commands.Importing;
using Slipway.Cli.Commands.Installers;
using Slipway.Cli.Commands.Network;
using Slipway.Cli.Commands.Nodes;
using Slipway.Cli.Commands.Recovery;
using Slipway.Cli.Commands.Validators;
using Slipway.Cli.Failures;
using Slipway.Core.Benchmarks;
using Slipway.Core.Daemon;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence;
using Slipway.Core.Flows;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Secrets;
using Slipway.Core.Versions;
using Slipway.Extension.Checking;

namespace Slipway.Cli.Output;

/// <summary>
/// Source-generated metadata for the payload of every JSON document; <see cref="Json"/> defines the format. Types that share a name need a
/// TypeInfoPropertyName.
/// </summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AccessFile.WrittenFile))]
[JsonSerializable(typeof(BootScriptCommand.Result), TypeInfoPropertyName = "BootScripts")]
[JsonSerializable(typeof(CheckReport))]
[JsonSerializable(typeof(ReinstallList))]
[JsonSerializable(typeof(CiliumDiffCommand.Differences), TypeInfoPropertyName = "CiliumDiff")]
[JsonSerializable(typeof(CiliumRenderCommand.Rendering), TypeInfoPropertyName = "CiliumManifests")]
[JsonSerializable(typeof(CiliumValuesCommand.ChartValues))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(DaemonStatus))]
[JsonSerializable(typeof(ConfigDiffCommand.Differences), TypeInfoPropertyName = "ConfigDiff")]
[JsonSerializable(typeof(ConfigRenderCommand.Rendering), TypeInfoPropertyName = "RenderedConfigs")]
[JsonSerializable(typeof(ConfigValidateCommand.Validation), TypeInfoPropertyName = "ConfigValidation")]
[JsonSerializable(typeof(DiscoverCommand.Discovered))]
[JsonSerializable(typeof(DoctorReport))]
[JsonSerializable(typeof(EtcdSnapshotCommand.Result), TypeInfoPropertyName = "EtcdSnapshot")]
[JsonSerializable(typeof(EtcdStatusCommand.Result), TypeInfoPropertyName = "EtcdOverview")]
[JsonSerializable(typeof(EvidenceReport))]
[JsonSerializable(typeof(ExtensionBuildCommand.BuiltImage))]
[JsonSerializable(typeof(ExtensionInstallerCommand.InstallerList), TypeInfoPropertyName = "Installers")]
[JsonSerializable(typeof(ExtensionPushCommand.PushSummary))]
[JsonSerializable(typeof(FailureReport))]
[JsonSerializable(typeof(Commands.Exporting.ExportCommand.Result), TypeInfoPropertyName = "Export")]
[JsonSerializable(typeof(FlowRow))]
[JsonSerializable(typeof(FlowsCommand.Refused))]
[JsonSerializable(typeof(ImportWriter.Result), TypeInfoPropertyName = "Import")]
[JsonSerializable(typeof(KnownVersions))]
[JsonSerializable(typeof(LineFromNode<NodeEvent>))]
[JsonSerializable(typeof(LineFromNode<string>))]
[JsonSerializable(typeof(MonitoringCommand.Written))]
[JsonSerializable(typeof(NetworkBenchReport))]
[JsonSerializable(typeof(NodeAddCommand.Added))]
[JsonSerializable(typeof(NodesCommand.NodeList))]
[JsonSerializable(typeof(ObservingFilters))]
[JsonSerializable(typeof(Plan))]
[JsonSerializable(typeof(PolicyRenderCommand.Rendering), TypeInfoPropertyName = "Policies")]
[JsonSerializable(typeof(PolicySimulateCommand.Simulation))]
[JsonSerializable(typeof(RollbackCommand.RunList))]
[JsonSerializable(typeof(RunEvent))]
[JsonSerializable(typeof(RunReport))]
[JsonSerializable(typeof(SchematicCommand.InstallerList), TypeInfoPropertyName = "Schematics")]
[JsonSerializable(typeof(SecretsBundle))]
[JsonSerializable(typeof(SecretsGenerateCommand.GeneratedSecrets))]
[JsonSerializable(typeof(Commands.Nodes.ServiceCommand.Answers))]
[JsonSerializable(typeof(Commands.Nodes.ServiceCommand.ServiceList))]
[JsonSerializable(typeof(StoppedEnforcement))]
[JsonSerializable(typeof(SupportCommand.Bundle))]
[JsonSerializable(typeof(TalosconfigExpiry.CertificateCheck))]
[JsonSerializable(typeof(TalosconfigExpiry.RenewalResult))]
[JsonSerializable(typeof(ValidateCommand.Validation))]
[JsonSerializable(typeof(ServeManifestCommand.Rendering), TypeInfoPropertyName = "DaemonManifest")]
[JsonSerializable(typeof(ValidatorArgumentsCommand.CommandLines), TypeInfoPropertyName = "ValidatorArguments")]
[JsonSerializable(typeof(ValidatorManifestCommand.Rendering), TypeInfoPropertyName = "ValidatorManifest")]
[JsonSerializable(typeof(ValidatorStatusCommand.Statuses), TypeInfoPropertyName = "ValidatorStatus")]
[JsonSerializable(typeof(VersionCommand.VersionInfo))]
[JsonSerializable(typeof(VersionReport))]
[JsonSerializable(typeof(XdpExplainCommand.Explanation))]
[JsonSerializable(typeof(XdpLimitsCommand.XdpLimits))]
[JsonSerializable(typeof(XdpPeersCommand.Peers))]
[JsonSerializable(typeof(XdpReportCommand.ClusterArming))]
[JsonSerializable(typeof(XdpStatusCommand.Statuses), TypeInfoPropertyName = "XdpStatus")]
[JsonSerializable(typeof(XdpTopCommand.TrafficSample))]
internal sealed partial class ResultJson : JsonSerializerContext;
