using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Criteria;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Agents;

/// <summary>Answers of other versions, of ill agents, and of whoever wants to mislead.</summary>
public sealed class AnswersTests
{
    [Theory]
    [InlineData("ingress", 5, 5, "ready", EvidenceOutcome.Proven)]
    [InlineData("both", 5, 5, "ready", EvidenceOutcome.Proven)]
    [InlineData("egress", 5, 5, "ready", EvidenceOutcome.Failed)]
    [InlineData("ingress", 4, 5, "ready", EvidenceOutcome.Failed)]
    [InlineData("ingress", 5, 5, "regenerating", EvidenceOutcome.Failed)]
    [InlineData("none", 5, 5, "ready", EvidenceOutcome.Failed)]
    [InlineData("audit-ingress", 5, 5, "ready", EvidenceOutcome.Failed)]
    public void Policies_hold_only_when_all_signs_agree(string enabled, int revision, int wanted, string state, object outcome) =>
        Assert.Equal(
            outcome,
            Finding
                .From(HostPolicyJudge.Judge(EndpointPolicy.Read(EndpointText.Host(enabled, revision, wanted, state))!, audit: false, []))
                .Outcome
        );

    [Fact]
    public void Missing_revisions_are_not_equal_ones()
    {
        var endpoints = EndpointPolicy.Read(
            """[{"status": {"identity": {"id": 1}, "state": "ready", "policy": {"realized": {"policy-enabled": "ingress"}}}}]"""
        );
        Assert.Equal(EvidenceOutcome.Failed, Finding.From(HostPolicyJudge.Judge(endpoints!, audit: false, [])).Outcome);
        Assert.Equal(EvidenceOutcome.Failed, Finding.From(HostPolicyJudge.Judge([], audit: false, [])).Outcome);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("Error: cannot connect to /var/run/cilium/cilium.sock")]
    [InlineData("""{"cilium": {"state": "\ud800"}}""")]
    [InlineData("""{"cilium": "Ok"}""")]
    public void What_is_no_status_is_none(string text) => Assert.Null(CiliumAgentStatus.Read(text));

    [Fact]
    public void Fields_of_other_kinds_are_missing_fields()
    {
        var status = CiliumAgentStatus.Read(
            """
            {"cilium": {"state": "Ok"}, "controllers": {"a": 1}, "kube-proxy-replacement": ["x"], "masquerading": 5,
              "stale": {"kvstore": "x"}}
            """
        )!;
        Assert.Null(status.KubeProxyReplacement);
        Assert.Equal(["kvstore"], status.Stale);
        Assert.Equal(3, status.Components.Count(component => component.State is null));
    }

    [Fact]
    public void Labels_may_hold_every_sign_of_the_format()
    {
        var sample = Assert.Single(MetricSample.Read("# HELP a b\nother 1\nm{a=\"x,y}=\\\"z\\\\\",b=\"\\n\",} 1.5e3 1700000000\n", "m")!);
        Assert.Equal(("x,y}=\"z\\", "\n", 1500), (sample.Label("a"), sample.Label("b"), sample.Value));
    }

    [Theory]
    [InlineData("")]
    [InlineData("<html>")]
    [InlineData("m{a=\"x")]
    [InlineData("m{a=\"x\"")]
    [InlineData("m{a} 1")]
    [InlineData("m{a=\"x\"} ten")]
    [InlineData("m ")]
    public void What_is_no_metric_is_none(string text) => Assert.Null(MetricSample.Read(text, "m"));

    [Theory]
    [InlineData("-A PREROUTING -j KUBE-SERVICES", EvidenceOutcome.Failed)]
    [InlineData("-A KUBE-SVC-ABC -j KUBE-SEP-DEF", EvidenceOutcome.Failed)]
    [InlineData("[3:180] -A POSTROUTING -m comment --comment \"cilium masquerade\" -j MASQUERADE", EvidenceOutcome.Failed)]
    [InlineData("-A OUTPUT -m comment --comment \"not a -j MASQUERADE \\\" -j DNAT\" -j CILIUM_OUTPUT", EvidenceOutcome.Proven)]
    [InlineData("-A KUBE-FIREWALL -m comment --comment \"block incoming localnet connections\" -j DROP", EvidenceOutcome.Proven)]
    public void Rules_of_kube_proxy_and_NAT_are_found(string rule, object outcome) =>
        Assert.Equal(
            outcome,
            Finding.From(IptablesJudge.Judge(IptablesRule.Read($"*nat\n:PREROUTING ACCEPT [0:0]\n{rule}\nCOMMIT\n")!)).Outcome
        );

    [Theory]
    [InlineData("*nat\n-A A -j B\n")]
    [InlineData("-A A -j B\nCOMMIT\n")]
    [InlineData("*nat\nqdisc fq\nCOMMIT\n")]
    [InlineData("iptables-save: command not found")]
    public void Rules_that_were_cut_off_are_unknown(string text) => Assert.Null(IptablesRule.Read(text));

    [Fact]
    public void Queues_are_read_by_device()
    {
        var queues = QueueDiscipline.Read(
            "qdisc noqueue 0: dev lo root refcnt 2 \nqdisc mq 8001: dev eth0 root \nqdisc fq 0: dev eth0 parent 8001:1 limit 10000p\n"
        )!;
        Assert.Equal(["fq"], queues.Where(queue => queue.Device == "eth0" && !queue.IsParent).Select(queue => queue.Kind));
        Assert.Null(QueueDiscipline.Read("Cannot find device"));
    }
}
