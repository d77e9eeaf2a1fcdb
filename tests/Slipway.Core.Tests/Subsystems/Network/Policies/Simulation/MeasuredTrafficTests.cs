using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Tests.Subsystems.Network.Policies.Simulation;

/// <summary>Holds the simulation against traffic that was sent through real Cilium agents, with the policies that they had.</summary>
public sealed class MeasuredTrafficTests
{
    private static readonly NetworkEnd s_validator = Node("w1", validator: true);

    private static readonly Dictionary<string, NetworkEnd> s_sources = new()
    {
        ["stranger"] = NetworkEnd.Outside(IPAddress.Parse("10.9.0.100")),
        ["operator"] = NetworkEnd.Outside(IPAddress.Parse("10.9.0.50")),
        ["denied"] = NetworkEnd.Outside(IPAddress.Parse("10.9.0.66")),
        ["control plane"] = NetworkEnd.Node("cp1", new Dictionary<string, string>(), hasKubernetesApi: true),
        ["other validator"] = Node("w2", validator: true),
        ["jupiter, same node"] = Pod("jupiter", "jupiter-api", "w1"),
        ["jupiter, other node"] = Pod("jupiter", "jupiter-api", "w2"),
        ["jupiter without the label"] = Pod("jupiter", "other", "w1"),
        ["other pod"] = Pod("shop", "shop", "w2"),
    };

    /// <summary>From facts measured on real agents, to the validator's node w1.</summary>
    public static TheoryData<string, string, string> Measured { get; } =
        new()
        {
            { "stranger", "8000u 8001u 8002u 8001t", "8003u 8899 10250 50000 4244 9962 9100" },
            { "operator", "8000u 8001u 8002u 8001t 50000 10250", "8899 9962 9100" },
            { "denied", "", "8000u 8001u 8002u 8001t 8003u 8899 10250 50000 4244 9962 9100" },
            { "control plane", "8000u 8001u 8002u 10250 50000 4244 9962", "8899 9100" },
            { "other validator", "8000u 8001u 8002u 10250 50000 4244 9962", "8899 9100" },
            { "jupiter, same node", "8899", "8000u 8001u 8001t 10250 50000 4244 9962 9100" },
            { "jupiter, other node", "8899", "8000u 8001u 8001t 10250 50000 4244 9962 9100" },
            { "jupiter without the label", "", "8899" },
            { "other pod", "8000u 8001u 8002u 10250 4244 9962", "8899 50000 9100" },
        };

    [Theory]
    [MemberData(nameof(Measured))]
    public void Objects_of_the_cluster_let_through_what_the_agents_let_through(string from, string open, string closed) =>
        AssertTraffic(new PolicySimulation(Objects()), from, open, closed);

    [Theory]
    [MemberData(nameof(Measured))]
    public void The_agents_own_list_of_rules_gives_the_same(string from, string open, string closed) =>
        AssertTraffic(new PolicySimulation(Rules()), from, open, closed);

    [Theory]
    [MemberData(nameof(Measured))]
    public void In_audit_mode_everybody_gets_in_and_what_would_be_dropped_is_told(string from, string open, string closed)
    {
        var simulation = new PolicySimulation(Objects(), audit: true);

        Assert.All(Ports(open), port => Assert.Equal(PolicyOutcome.Allowed, Judge(simulation, from, port).Outcome));
        Assert.All(Ports(closed), port => Assert.Equal(PolicyOutcome.Audited, Judge(simulation, from, port).Outcome));
        Assert.All(Ports(closed), port => Assert.True(Judge(simulation, from, port).GetsThrough));
    }

    /// <summary>Measured: a denied source connects to the control plane's API server, which no recorded policy selects.</summary>
    [Fact]
    public void A_node_that_no_policy_selects_is_open() =>
        Assert.Equal(
            PolicyOutcome.Allowed,
            new PolicySimulation(Objects()).Judge(s_sources["denied"], s_sources["control plane"], 6443).Outcome
        );

    /// <summary>Measured: Solana's main RPC host was out of reach, and its status page was not.</summary>
    [Theory]
    [InlineData("api.mainnet-beta.solana.com", PolicyOutcome.Dropped)]
    [InlineData("status.solana.com", PolicyOutcome.Allowed)]
    public void A_star_stands_for_one_label(string name, PolicyOutcome outcome) =>
        Assert.Equal(
            outcome,
            new PolicySimulation(Objects()).Judge(s_sources["jupiter, same node"], NetworkEnd.Outside(name), 443).Outcome
        );

    private static void AssertTraffic(PolicySimulation simulation, string from, string open, string closed)
    {
        Assert.All(Ports(open), port => Assert.Equal(PolicyOutcome.Allowed, Judge(simulation, from, port).Outcome));
        Assert.All(Ports(closed), port => Assert.Equal(PolicyOutcome.Dropped, Judge(simulation, from, port).Outcome));
    }

    private static PolicyVerdict Judge(PolicySimulation simulation, string from, (int Port, Transport Transport) to) =>
        simulation.Judge(s_sources[from], s_validator, to.Port, to.Transport);

    private static IEnumerable<(int Port, Transport Transport)> Ports(string ports) =>
        ports
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(port =>
                (
                    int.Parse(port.TrimEnd('u', 't'), System.Globalization.CultureInfo.InvariantCulture),
                    port.EndsWith('u') ? Transport.Udp : Transport.Tcp
                )
            );

    private static IEnumerable<Manifest> Objects() =>
        new[] { "ciliumclusterwidenetworkpolicies", "ciliumnetworkpolicies" }
            .SelectMany(file => Read($"objects/{file}.json")["items"]!.AsArray())
            .Select(item => Manifest.Read((JsonObject)item!));

    private static IEnumerable<Manifest> Rules() =>
        Read("3-enforced/policy-get.json")
            .AsArray()
            .Select(rule =>
                Manifest.Read(
                    new JsonObject
                    {
                        ["apiVersion"] = "cilium.io/v2",
                        ["kind"] = "CiliumClusterwideNetworkPolicy",
                        ["metadata"] = new JsonObject { ["name"] = "rule" },
                        ["spec"] = rule!.DeepClone(),
                    }
                )
            );

    private static JsonNode Read(string file)
    {
        var text = RecordedFiles.Read("cilium", file);
        // The agent's command adds a line with the revision.
        return JsonNode.Parse(text[..(text.LastIndexOfAny([']', '}']) + 1)])!;
    }

    private static NetworkEnd Node(string name, bool validator) =>
        NetworkEnd.Node(
            name,
            validator
                ? new Dictionary<string, string> { ["slipway/role"] = "validator", ["kubernetes.io/hostname"] = name }
                : new Dictionary<string, string>(),
            hasKubernetesApi: false
        );

    private static NetworkEnd Pod(string ns, string app, string node) =>
        NetworkEnd.Pod(ns, new Dictionary<string, string> { ["app"] = app }, node);
}
