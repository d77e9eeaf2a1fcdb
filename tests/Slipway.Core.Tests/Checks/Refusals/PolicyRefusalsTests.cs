using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

public sealed class PolicyRefusalsTests
{
    private static readonly Manifest s_cutting = new(
        new ManifestId("cilium.io/v2", "CiliumClusterwideNetworkPolicy", "", "theirs"),
        (JsonObject)JsonNode.Parse("""{"spec":{"nodeSelector":{},"ingressDeny":[{"fromEntities":["remote-node"]}]}}""")!
    );

    [Fact]
    public void Somebody_elses_policy_that_cuts_control_traffic_is_refused_once_packets_are_dropped()
    {
        var enforced = Desired(policies => policies with { Audit = false });
        var audited = Desired(policies => policies);

        var refusal = Assert.Single(ChangeRefusals.Find(enforced, With(enforced, s_cutting)));

        Assert.Contains("the Talos API (50000/tcp) of", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("denied by theirs", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(ChangeRefusals.Find(audited, With(audited, s_cutting)));
        Assert.Contains(Planner.Plan(audited, With(audited, s_cutting)).Warnings, warning =>
            warning.Contains("denied by theirs", StringComparison.Ordinal)
        );
        Assert.Empty(ChangeRefusals.Find(enforced, Sample.Converged(enforced)));
    }

    [Fact]
    public void A_policy_that_selects_nodes_by_a_label_in_Kubernetes_alone_is_refused_too()
    {
        var desired = Desired(policies => policies with { Audit = false });
        desired = desired with { Spec = desired.Spec with { Network = desired.Spec.Network with { OperatorCidrs = ["192.0.2.0/24"] } } };
        var selecting = JsonNode.Parse(
            """{"spec":{"nodeSelector":{"matchLabels":{"tier":"core"}},"ingress":[{"fromEntities":["cluster"]}]}}"""
        )!;
        var live = With(desired, s_cutting with { Content = (JsonObject)selecting });
        var labelled = live with
        {
            Cluster = live.Cluster with
            {
                Nodes =
                [
                    .. live.Cluster.Nodes!.Select(node =>
                        node.Name == "cp1" ? node with { Labels = new Dictionary<string, string> { ["tier"] = "core" } } : node
                    ),
                ],
            },
        };

        Assert.Empty(ChangeRefusals.Find(desired, live));
        Assert.Contains(" of cp1 from operators", Assert.Single(ChangeRefusals.Find(desired, labelled)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, null, true)]
    [InlineData(false, "ingress-nginx", false)]
    [InlineData(true, null, false)]
    [InlineData(false, null, true, true)]
    [InlineData(true, null, false, true)]
    public void Closing_Jupiters_pods_to_everybody_who_uses_them_now_needs_a_word(
        bool liveAudit,
        string? client,
        bool refused,
        bool upgradeFailed = false
    )
    {
        var desired = Desired(policies => policies with { Audit = false, JupiterClients = client is null ? [] : [client] });
        var live = Sample.Converged(desired);
        var old = live.Cluster.Objects.First(entry => entry.Key.Name == "slipway-jupiter");
        ((JsonObject)old.Value["spec"]!).Remove("ingress");
        live.Cluster.Release!.Values["policyAuditMode"] = liveAudit;
        if (upgradeFailed)
        {
            var failed = live.Cluster.Release with { Status = "failed", Values = [], LastDeployed = live.Cluster.Release };
            live = live with { Cluster = live.Cluster with { Release = failed } };
        }

        Assert.Equal(
            refused,
            ChangeRefusals.Find(desired, live).Any(refusal => refusal.Expected.Contains("jupiter.clients", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData(8025, true, true)]
    [InlineData(8026, true, false)]
    [InlineData(8002, false, false)]
    public void Enforcing_does_not_begin_with_fewer_ports_than_a_validator_needs(int last, bool liveAudit, bool refused)
    {
        var desired = WithValidator(new PolicySpec { Audit = false, Gossip = new PortRange(8000, last) });
        var live = Sample.Converged(WithValidator(desired.Spec.Policies with { Audit = liveAudit }));

        Assert.Equal(refused, ChangeRefusals.Find(desired, live).Any(refusal => refusal.Expected == "at least 27 ports"));
    }

    [Fact]
    public void An_RPC_on_all_addresses_keeps_the_policies_enforced_and_is_named_where_it_is_open_already()
    {
        var (audited, enforced) = (WithValidator(new PolicySpec()), WithValidator(new PolicySpec { Audit = false }));

        Assert.Equal(["w1"], Assert.Single(ChangeRefusals.Find(audited, Open(enforced))).Nodes);
        Assert.Single(ChangeRefusals.Find(WithValidator(new PolicySpec { Enabled = false, Audit = false }), Open(enforced)));
        Assert.Empty(ChangeRefusals.Find(audited, Sample.Converged(enforced)));
        Assert.Empty(ChangeRefusals.Find(enforced, Open(enforced)));
        Assert.Empty(ChangeRefusals.Find(audited, Open(audited)));
        Assert.Contains(Planner.Plan(audited, Open(audited)).Warnings, warning =>
            warning.Contains("is open to anyone", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void The_RPC_stays_guarded_when_its_node_loses_the_role_or_its_port_becomes_one_of_gossip()
    {
        var enforced = WithValidator(new PolicySpec { Audit = false, Gossip = new(8000, 10000) });
        var spec = Sample.Desired().Spec with { Policies = enforced.Spec.Policies };
        var unmarked = enforced with { Spec = spec, Policies = PolicySet.For(spec) };
        var live = Open(enforced);
        var labels = ValidatorNodes.LabelsOf(enforced.Spec.Nodes.Single(node => node.Name == "w1")).ToDictionary();
        live = live with { Cluster = live.Cluster with { Nodes = [.. live.Cluster.Nodes!.Select(node => node with { Labels = labels })] } };

        Assert.Empty(ValidatorPortRefusals.Find(enforced, live));
        Assert.All([unmarked, WithValidator(enforced.Spec.Policies with { Rpc = new(9899, 9900) })], desired =>
            Assert.Contains("open to anyone", Assert.Single(ValidatorPortRefusals.Find(desired, live)).Message, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(9000, 9030, false, true)]
    [InlineData(8000, 8028, false, true)]
    [InlineData(8000, 9030, false, false)]
    [InlineData(9000, 9030, true, false)]
    public void The_ports_of_a_deployed_validator_are_not_closed(int first, int last, bool audit, bool refused)
    {
        var live = Sample.Converged(WithValidator(new PolicySpec { Audit = false, Gossip = new(8000, 8030) }));
        live = live with { Cluster = live.Cluster with { ValidatorPorts = [new("w1", [new(8000, 8030)], null)] } };

        var refusals = ChangeRefusals.Find(WithValidator(new PolicySpec { Audit = audit, Gossip = new(first, last) }), live);

        Assert.Equal(
            refused,
            refusals.Any(refusal => refusal.Message.Contains("ports 8000-8030, and would be cut off", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("--rpc-port=8899", true)]
    // Only the WebSocket's port is closed.
    [InlineData("--rpc-port=8898", true)]
    [InlineData("--rpc-port=8899 --public-rpc-address=192.0.2.1:8899", true)]
    [InlineData("--rpc-port=8899 --private-rpc", false)]
    [InlineData("--rpc-port=8899 --no-port-check", false)]
    public void An_RPC_that_Agave_checks_at_its_start_is_not_closed(string arguments, bool isRefused)
    {
        var open = WithValidator(new PolicySpec());
        var closed = open.WithFirewall(RunningClusters.Rule("rpc", "8899-8900", "tcp", "10.0.0.0/24"));
        var container = new JsonObject
        {
            ["name"] = ValidatorObjects.Container,
            ["args"] = new JsonArray([.. arguments.Split(' ').Select(word => (JsonNode)word)]),
        };
        var pod = new PodView(new JsonObject { ["spec"] = new JsonObject { ["containers"] = new JsonArray(container) } });

        Assert.Equal(isRefused, ValidatorPortRefusals.Find(closed, Run(open)).Any());
        Assert.Empty(ValidatorPortRefusals.Find(open, Run(open)));
        Assert.Empty(
            ValidatorPortRefusals.Find(closed, Run(open.WithFirewall(RunningClusters.Rule("rpc", "8898-8900", "tcp", "10.0.0.0/24"))))
        );

        ObservedState Run(DesiredState running)
        {
            var live = Sample.Converged(running);
            return live with { Cluster = live.Cluster with { ValidatorPorts = [DeployedValidator.ReadPorts("w1", pod)] } };
        }
    }

    private static ObservedState Open(DesiredState running)
    {
        var live = Sample.Converged(running);
        return live with { Cluster = live.Cluster with { ValidatorPorts = [new("w1", [], 8899)] } };
    }

    private static DesiredState WithValidator(PolicySpec policies)
    {
        var desired = Sample.Desired();
        var spec = desired.Spec with
        {
            Nodes = [.. desired.Spec.Nodes.Select(node => node.Name == "w1" ? node with { Profile = "agave" } : node)],
            Policies = policies,
        };
        return desired with { Spec = spec, CiliumValues = CiliumValues.For(spec), Policies = PolicySet.For(spec) };
    }

    private static ObservedState With(DesiredState desired, Manifest policy)
    {
        var live = Sample.Converged(desired);
        return live with { Cluster = live.Cluster with { OtherPolicies = [policy] } };
    }

    private static DesiredState Desired(Func<PolicySpec, PolicySpec> change)
    {
        var desired = Sample.Desired();
        var spec = desired.Spec with { Policies = change(desired.Spec.Policies) };
        return desired with { Spec = spec, CiliumValues = CiliumValues.For(spec), Policies = PolicySet.For(spec) };
    }
}
