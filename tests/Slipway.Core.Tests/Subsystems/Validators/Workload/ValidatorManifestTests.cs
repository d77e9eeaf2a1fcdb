using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Validators.Workload;

public sealed class ValidatorManifestTests
{
    private static readonly ValidatorRequest Request = new()
    {
        Image = "registry.example/agave:v3.1.8",
        Arguments = ["--entrypoint=e:8001"],
    };

    [Fact]
    public void A_node_without_what_a_validator_needs_is_refused_with_the_key_to_change()
    {
        var (spec, node) = SampleValidator.Cluster(node => node with { Disks = new Dictionary<string, DataDiskSpec>() });
        spec = spec with { Policies = new PolicySpec() };

        Assert.Equal(
            ["nodes.w1.disks.ledger", "policies.gossip"],
            ValidatorFindings
                .Check(spec, node, "cluster.yaml")
                .Where(finding => finding.Severity == Severity.Error)
                .Select(finding => finding.Path)
        );
        foreach (var client in (ValidatorClient[])[ValidatorClient.None, ValidatorClient.Firedancer])
        {
            var other = node with
            {
                Layout = new ProfileSpec { Name = "other", Client = client },
            };
            Assert.Equal("nodes.w1.profile", Assert.Single(ValidatorFindings.Check(spec, other, "cluster.yaml")).Path);
        }
    }

    [Fact]
    public void The_pod_has_the_profiles_CPUs_and_pages_and_only_its_clients_rights()
    {
        var (spec, node) = SampleValidator.Cluster(node => node);
        Assert.Empty(ValidatorFindings.Check(spec, node, "cluster.yaml"));
        var pod = Pod(spec, node);

        var limits = """{"cpu":26,"memory":"230Gi","hugepages-2Mi":"2048Mi"}""";
        Assert.Equal(limits, Limits(pod, "containers").ToJsonString());
        Assert.Equal("""{"cpu":"500m","memory":"128Mi"}""", Limits(pod, "initContainers").ToJsonString());
        Assert.Equal("""["SYS_NICE","NET_ADMIN","NET_RAW","BPF","PERFMON"]""", Rights(pod));
        Assert.Equal("""["SYS_NICE"]""", Rights(Pod(spec, node with { Layout = node.Layout! with { Client = ValidatorClient.Agave } })));
        Assert.Equal("""{"key":"dedicated","effect":"NoSchedule","value":"solana"}""", pod["tolerations"]![0]!.ToJsonString());
        Assert.Equal("""{"kubernetes.io/hostname":"w1"}""", pod["nodeSelector"]!.ToJsonString());
    }

    [Theory]
    [InlineData("4-31", false, 26)]
    [InlineData("4-30", false, 25)]
    [InlineData("4-30", true, 24)]
    [InlineData("2-3", false, 1)]
    [InlineData("2-3", true, null)]
    [InlineData("1", false, null)]
    public void The_pod_leaves_a_core_to_other_pods(string workload, bool wholeCores, int? expected)
    {
        var cpus = new CpuLayoutSpec
        {
            Housekeeping = CpuSet.Parse("0"),
            Workload = CpuSet.Parse(workload),
            WholeCores = wholeCores,
        };
        var (spec, node) = SampleValidator.Cluster(node => node with { Layout = node.Layout! with { Cpus = cpus } });

        Assert.Equal(expected, (int?)Limits(Pod(spec, node), "containers")["cpu"]);
    }

    [Theory]
    [InlineData(256, 0, ValidatorMemory.Default)]
    [InlineData(768, 0, "691Gi")]
    [InlineData(768, 100, "591Gi")]
    [InlineData(8, 0, "6Gi")]
    [InlineData(8, 6, null)]
    public void Memory_follows_the_machine(int machineGib, int giganticPages, string? expected)
    {
        var (_, node) = SampleValidator.Cluster(node =>
            node with
            {
                Layout = node.Layout! with { HugePages = new() { Gigantic = giganticPages } },
            }
        );

        Assert.Equal(expected, ValidatorMemory.Choose(node, machineGib * 1024L));
    }

    [Fact]
    public void The_pod_is_never_evicted_from_a_node_that_has_lost_the_API()
    {
        var (spec, node) = SampleValidator.Cluster(node => node with { Taints = new Dictionary<string, string>() });

        Assert.Equal(
            [
                """{"key":"node.kubernetes.io/not-ready","effect":"NoExecute","operator":"Exists"}""",
                """{"key":"node.kubernetes.io/unreachable","effect":"NoExecute","operator":"Exists"}""",
            ],
            Pod(spec, node)["tolerations"]!.AsArray().Select(toleration => toleration!.ToJsonString())
        );
    }

    [Fact]
    public void Only_a_name_that_is_too_long_is_shortened_and_it_stays_unique()
    {
        var (spec, node) = SampleValidator.Cluster(node => node);
        var name = new string('n', 52);

        Assert.Equal(name, Name(name));
        Assert.Equal(52, Name($"{name}1").Length);
        Assert.NotEqual(Name($"{name}1"), Name($"{name}2"));

        string Name(string name) => ValidatorManifest.Create(spec, node with { Name = name }, Request)[^1].Id.Name;
    }

    [Fact]
    public void Its_RPC_listens_to_others_only_behind_Talos_firewall()
    {
        var (spec, node) = SampleValidator.Cluster(node => node);
        const string open = "--rpc-bind-address=0.0.0.0";
        spec = spec with { Network = spec.Network with { OperatorCidrs = ["192.0.2.0/24"] } };

        Assert.Contains(open, Arguments(spec));
        Assert.Contains(open, Arguments(spec with { Policies = spec.Policies with { Audit = false, Enabled = false } }));
        Assert.DoesNotContain(open, Arguments(spec with { Policies = spec.Policies with { Audit = false, HostFirewall = false } }));
        Assert.Contains(open, Arguments(spec with { Policies = spec.Policies with { Audit = false } }));
        Assert.Equal("--entrypoint=e:8001", Arguments(spec)[^1]);
        Assert.Contains("--dynamic-port-range=8000-8030", Arguments(spec));

        List<string> Arguments(ClusterSpec spec) =>
            [.. Pod(spec, node)["containers"]![0]!["args"]!.AsArray().Select(argument => (string)argument!)];
    }

    /// <summary>XDP is on by default from Agave 4.2; before that, --no-xdp is an unknown argument.</summary>
    [Theory]
    [InlineData("v4.4.0", ValidatorClient.Agave, true)]
    [InlineData("4.2.0-jito.1@sha256:00", ValidatorClient.Rpc, true)]
    [InlineData("latest", ValidatorClient.Agave, true)]
    [InlineData("v4.1.9", ValidatorClient.Agave, false)]
    [InlineData("v4.4.0", ValidatorClient.AgaveXdp, false)]
    public void XDP_is_switched_off_where_the_client_has_no_right_to_it(string tag, ValidatorClient client, bool isOff)
    {
        var (spec, node) = SampleValidator.Cluster(node => node with { Layout = node.Layout! with { Client = client } });
        var request = Request with { Image = $"registry.example:5000/agave:{tag}" };

        Assert.Equal(isOff, SampleValidator.Yaml(spec, node, request).Contains("--no-xdp", StringComparison.Ordinal));
        request = request with { Arguments = ["--no-xdp"] };
        Assert.Single(Regex.Matches(SampleValidator.Yaml(spec, node, request), "--no-xdp"));
    }

    /// <summary>What the policies select has to be on the pod.</summary>
    [Fact]
    public void Policies_on_validators_pods_select_it()
    {
        var (spec, node) = SampleValidator.Cluster(node => node);
        spec = spec with { Policies = spec.Policies with { ValidatorPods = new Dictionary<string, string> { ["app"] = "solana" } } };

        var labels = ValidatorManifest.Create(spec, node, Request)[^1].Content["spec"]!["template"]!["metadata"]!["labels"]!;

        Assert.Equal("solana", (string)labels["app"]!);
        Assert.True(ValidatorNodes.Contains(node));
    }

    private static JsonNode Pod(ClusterSpec spec, NodeSpec node) =>
        ValidatorManifest.Create(spec, node, Request)[^1].Content["spec"]!["template"]!["spec"]!;

    private static JsonNode Limits(JsonNode pod, string containers) => pod[containers]!.AsArray().Single()!["resources"]!["limits"]!;

    private static string Rights(JsonNode pod) => pod["containers"]![0]!["securityContext"]!["capabilities"]!["add"]!.ToJsonString();
}
