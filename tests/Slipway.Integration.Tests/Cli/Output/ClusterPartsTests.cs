using Slipway.Cli.Output;
using Slipway.Cli.Serving;
using Slipway.Core.Daemon;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;

namespace Slipway.Integration.Tests.Cli.Output;

/// <summary>etcd, Cilium and policies on the status page.</summary>
public sealed class ClusterPartsTests
{
    private static readonly ClusterStatus s_well = new()
    {
        Cluster = "solana",
        Nodes = [],
        Etcd = ["cp1"],
        ApiReady = true,
        Release = "cilium-1.16.19, deployed, revision 1",
        PoliciesPresent = 3,
        PoliciesWanted = 3,
        AuditsPolicies = false,
        Gaps = new ClusterGaps(),
        Bootstrapped = true,
        Pending = new Plan([], []),
    };

    [Fact]
    public void A_well_cluster_shows_each_part()
    {
        var page = Render(s_well);

        AssertCard(page, "good", "etcd", "1 member: cp1");
        AssertCard(page, "good", "Cilium", "cilium-1.16.19, deployed");
        AssertCard(page, "good", "Network policies", "3 of 3");
        Assert.Contains(">Repair policy ", page, StringComparison.Ordinal);
    }

    [Fact]
    public void A_part_that_is_there_but_unwell_is_not_green()
    {
        var page = Render(
            s_well with
            {
                IsReleaseUnfinished = true,
                PoliciesPresent = 2,
            },
            new Drift(Drift.Problem, "cp2", "its etcd does not run", PhaseIds.Etcd)
        );

        AssertCard(page, "bad", "etcd", "cp2: its etcd does not run");
        AssertCard(page, "warn", "Cilium", "differs from the spec");
        AssertCard(page, "warn", "Network policies", "2 of 3");
    }

    [Fact]
    public void A_part_that_was_not_seen_is_unknown()
    {
        var page = Render(
            s_well with
            {
                Release = null,
                NotChecked = "Cilium",
                Gaps = new ClusterGaps { Etcd = "no answer" },
            }
        );

        AssertCard(page, "none", "etcd", "unknown: no answer");
        AssertCard(page, "none", "Cilium", "not checked");
    }

    [Fact]
    public void The_commands_on_the_page_name_the_spec_of_the_daemon()
    {
        var status = s_well with { Pending = new Plan([PlannedAction.Execute("cp1", "change 1 setting")], []) };
        var content = new StatusContent(new(status, default, []), null, new RepairState());

        var page = new StatusPage(content, new Redactor(), default) { Commands = new() { SpecFile = "testnet.yaml" } }.Render();

        Assert.Contains("<code>slipway up -f testnet.yaml</code>", page, StringComparison.Ordinal);
        Assert.Contains("slipway status -f testnet.yaml", page, StringComparison.Ordinal);
    }

    private static void AssertCard(string page, string tone, string name, string text) =>
        Assert.Matches($"<article class=\"{tone}\"><header><h3>{name}</h3>.*{text}", page);

    private static string Render(ClusterStatus status, params Drift[] drifts) =>
        new StatusPage(new(new ClusterView(status, default, drifts), null, new RepairState()), new Redactor(), default).Render();
}
