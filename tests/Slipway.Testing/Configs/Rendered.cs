using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Credentials;
using YamlDotNet.RepresentationModel;

namespace Slipway.Testing.Configs;

/// <summary>A rendered config, asked by document and dotted path.</summary>
internal sealed class Rendered
{
    private readonly IReadOnlyList<ConfigDocument> _documents;

    public Rendered(ConfigResult result)
    {
        Assert.DoesNotContain(result.Findings, finding => finding.Severity == Severity.Error);
        Text = result.Config!.Reveal();
        _documents = MachineConfigText.Parse("rendered", Text, new List<Diagnostic>());
    }

    public string Text { get; }

    public IEnumerable<string> Labels => _documents.Select(document => document.Label);

    /// <summary>A scalar, or the scalars of a list joined by commas; null when there is nothing.</summary>
    public string? this[string label, string path] =>
        Show(
            path.Split('.')
                .Aggregate((YamlNode?)_documents.SingleOrDefault(document => document.Label == label)?.Root, (node, key) =>
                    (node as YamlMappingNode)?.Find(key.Replace('~', '.'))
                )
        );

    public static RenderRequest Request(
        string talos,
        NodeRole role,
        Func<NodeSpec, NodeSpec>? node = null,
        Func<ClusterSpec, ClusterSpec>? spec = null
    )
    {
        var made = new NodeSpec
        {
            Name = role == NodeRole.Worker ? "validator-1" : "cp-1",
            Address = "10.0.0.21",
            Role = role,
            Install = new InstallSpec { Serial = "S4EV" },
        };
        made = node?.Invoke(made) ?? made;
        var cluster = new ClusterSpec
        {
            Name = "prod",
            Endpoint = new Uri("https://api.example.org:6443"),
            Talos = ReleaseVersion.Parse(talos),
            Kubernetes = new ReleaseVersion(1, 33, 4),
            Network = new NetworkSpec
            {
                PodCidrs = ["10.20.0.0/16"],
                ServiceCidrs = ["10.30.0.0/16"],
                DnsDomain = "prod.local",
            },
            Nodes = [made],
            Configs = new BaseConfigSpec(),
            SecretsFile = "secrets.yaml",
            Cilium = new CiliumSpec { Version = CiliumSpec.DefaultVersion, Chart = new ChartSource(ChartSourceKind.StandIn, "") },
            Policies = new PolicySpec(),
            Xdp = new XdpSpec(),
        };
        cluster = spec?.Invoke(cluster) ?? cluster;
        return new RenderRequest
        {
            Spec = cluster,
            CiliumValues = CiliumValues.For(cluster),
            Node = made,
            Secrets = TestSecrets.Bundle,
        };
    }

    private static string? Show(YamlNode? node) =>
        node switch
        {
            null => null,
            YamlScalarNode scalar => scalar.Value,
            YamlSequenceNode list => string.Join(',', list.Children.Select(Show)),
            YamlMappingNode map => string.Join(';', map.Children.Select(pair => $"{pair.Key}={Show(pair.Value)}")),
            _ => node.ToString(),
        };
}
