using System.Globalization;
using System.Reflection;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Stake;
using Slipway.Cli;
using Slipway.Cli.Commands.Filter;
using Slipway.Cli.Commands.Importing;
using Slipway.Cli.Commands.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Files;
using Slipway.Core.Layouts;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Keys;
using Slipway.Extension.Checking;
using Slipway.Kubernetes;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Validation.Expressions;
using Slipway.MachineConfig.Yaml;
using Slipway.Talos.Adapters;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;
using Slipway.Testing.Docs;

namespace Slipway.Repository.Tests.Docs;

/// <summary>Generates docs/reference/limits.md. Each number is read from the constant that enforces it.</summary>
internal static class LimitReference
{
    private static readonly string[] s_columns = ["Input", "Maximum"];

    public static string Generate() =>
        new Page("Input limits")
            .Add(
                """
                Slipway rejects input that exceeds these limits, unless the row says otherwise. For the ranges of individual keys and the
                lengths of lists, see [the keys of cluster.yaml](cluster-yaml.md). For rate limits, see [the XDP filter](xdp-filter.md).
                """
            )
            .Add("## Your files")
            .AddTable(s_columns, Files())
            .Add("The limits on characters, YAML values and nesting depth apply after YAML aliases are expanded.")
            .Add("## The command line")
            .AddTable(s_columns, CommandLine())
            .Add("## Extension images")
            .AddTable(s_columns, Images(CheckLimits.Default))
            .Add("## Responses from nodes, Kubernetes and other programs")
            .AddTable(s_columns, Answers())
            .Add("## The XDP filter's agent")
            .AddTable(s_columns, Agent())
            .ToString();

    private static string[][] Files() =>
        [
            ["a file that is read into memory, such as a config patch, the secrets file or a talosconfig", Bytes(RegularFile.LargestText)],
            ["`cluster.yaml`", Yaml(Field<YamlLimits>(typeof(SpecReader), "Limits"))],
            ["a config patch or a machine config", Yaml(YamlLimits.Default)],
            ["nodes in a spec", Count(typeof(ClusterKeys), "MaxNodes")],
            ["characters in a name, path or other string in a spec", Count(typeof(TextFormat), "LongestText")],
            ["highest CPU ID in a profile", Number(CpuSet.Most - 1)],
            ["values under `cilium.values`, with YAML aliases expanded", Count(typeof(YamlValues), "Limit")],
            ["a Cilium chart archive that is pinned with a `digest`", Size(typeof(PinnedChart), "Largest")],
            ["addresses in `xdp.stake.file`", Count(typeof(StakeList), "MaxEntries")],
            ["ports in one `toPorts` entry of a network policy", Count(typeof(PortChecks), "MaxPorts")],
            [
                "characters in a CEL expression in a machine config; a longer expression is checked only by Talos",
                Count(typeof(CelExpressions), "LongestText"),
            ],
        ];

    private static string[][] CommandLine() =>
        [
            ["characters on standard input", Number(RegularFile.LargestText)],
            ["addresses in a range or network for `init` and `discover`", Number(NodeRange.Most)],
            ["lines or entries requested with `--tail`", Count(typeof(FollowCommand), "Max")],
            ["`--request-timeout`, in minutes", Number((long)RequestTimeoutSetting.Max.TotalMinutes)],
            ["bytes in an Ethernet frame for `xdp explain`", Count(typeof(XdpExplainCommand), "LargestFrame")],
            ["files that `import` reads from one directory; additional files are ignored", Count(typeof(ToolFolder), "Max")],
        ];

    private static string[][] Images(CheckLimits limits) =>
        [
            ["all layers, unpacked", Bytes(limits.Unpacked)],
            ["files and directories in all layers", Number(limits.Entries)],
            ["images in one OCI image layout", Number(limits.Images)],
            ["an index, manifest or configuration of the image", Bytes(limits.Document)],
            ["a file in the image that Slipway reads, such as `manifest.yaml`", Bytes(limits.ReadFile)],
        ];

    private static string[][] Answers() =>
        [
            ["one message of the Talos API", Size(typeof(TalosConnection), "MaxMessage")],
            ["a text file read from a node", Size(typeof(FilesApi), "LargestText")],
            ["characters in a line of a node's log; longer lines are truncated", Count(typeof(TextLines), "Longest")],
            ["the machine config that a node reports", Yaml(Field<YamlLimits>(typeof(ReportedConfig), "s_limits"))],
            ["YAML documents in the machine config that a node reports", Count(typeof(ReportedConfig), "MaxDocuments")],
            [
                "a machine config that Slipway sends, to which the limits for a reported machine config also apply",
                Size(typeof(ReportedConfig), "MaxMessageBytes"),
            ],
            ["objects in one list from the Kubernetes API", Count(typeof(KubernetesCluster), "MaxObjects")],
            ["Helm's release record, uncompressed", Size(typeof(ReleaseRecord), "MaxBytes")],
            ["the Helm values in a release record", Size(typeof(ReleaseRecord), "MaxValueBytes")],
            ["objects in Cilium's Helm release that are checked for manual edits", Count(typeof(ReleaseManifest), "MaxObjects")],
            ["output of Helm or the imager", Bytes(ProgramOutput.Most)],
        ];

    private static string[][] Agent() =>
        [
            ["the agent's configuration file", Bytes(ConfigText.LargestFile)],
            ["CIDRs in each list in the agent's configuration file", Count(typeof(ConfigReader), "MaxCidrs")],
            [
                "node addresses that the filter protects, per IP family; additional addresses are not protected",
                Count(typeof(FilterPlan), "MaxOwn"),
            ],
            ["one response from the stake source's RPC", Size(typeof(RpcStakeSource), "LongestAnswer")],
            ["entries in one list in an RPC response", Count(typeof(RpcList<object>), "MaxEntries")],
            ["addresses in the stake table", Number(StakeTable.MaxEntries)],
        ];

    /// <summary>Reads a constant that is private because nothing else in the product needs it.</summary>
    private static T Field<T>(Type type, string name) =>
        (T)(
            type.GetField(name, BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)?.GetValue(null)
            ?? throw new InvalidOperationException($"{type.Name}.{name} is gone; name its successor in {nameof(LimitReference)}")
        );

    private static string Count(Type type, string name) => Number(Field<int>(type, name));

    private static string Size(Type type, string name) => Bytes(Field<int>(type, name));

    private static string Yaml(YamlLimits limits) =>
        $"{Number(limits.Characters)} characters, {Number(limits.Nodes)} values, {Number(limits.Depth)} levels deep";

    private static string Number(long value) => value.ToString("N0", CultureInfo.InvariantCulture);

    private static string Bytes(long value) =>
        value % (1 << 30) == 0 ? $"{Number(value >> 30)} GiB"
        : value % (1 << 20) == 0 ? $"{Number(value >> 20)} MiB"
        : $"{Number(value)} bytes";
}
