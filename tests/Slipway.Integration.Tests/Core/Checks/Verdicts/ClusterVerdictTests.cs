using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Cli.Serving;
using Slipway.Core.Cilium;
using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Verdicts;
using Slipway.Testing.Clusters;
using Spectre.Console;

namespace Slipway.Integration.Tests.Core.Checks.Verdicts;

/// <summary>The verdict about a cluster with the pair 'main' on w1 and w2, and what its views make of it.</summary>
public sealed class ClusterVerdictTests
{
    private const string RawError = "no route to host";
    private const string SwitchedOff = "slipway validator switch main --switched-off --to w2";

    private static readonly DesiredState s_desired = Sample.Desired(controlPlanes: 1, workers: 3);

    private static readonly ValidatorSpec s_main = new()
    {
        Name = "main",
        Image = "agave",
        Nodes = ["w1", "w2"],
        VoteAccount = "Vote1",
    };

    private static readonly ValidatorReport s_holder = Member("w1", ValidatorState.CaughtUp) with
    {
        Role = ValidatorRoles.Holder,
        Identity = "Staked1",
    };

    private static readonly ValidatorReport s_spare = Member("w2", ValidatorState.CaughtUp) with
    {
        Role = ValidatorRoles.Spare,
        Identity = "Unstaked2",
        SeesVotes = true,
    };

    private static readonly ValidatorReport s_lonelySpare = s_spare with
    {
        SeesVotes = false,
        SlotsWithoutVote = 90,
        Conflict = "is a spare, and sees that main has cast no vote for 90 slots",
    };

    [Theory]
    [InlineData("well", "voting with a spare", null, null)]
    [InlineData("no spare wanted", "voting without a spare", null, null)]
    [InlineData("dead spare", "voting without a spare", "main is voting without a spare", "'slipway node replace w2 --with ADDRESS")]
    [InlineData("wiped spare", "voting without a spare", "main is voting without a spare", "'slipway reprovision w2'")]
    [InlineData("crashed spare", "voting without a spare", "main is voting without a spare", "'slipway validator logs w2'")]
    [InlineData("dead holder", "silent", "main does not vote", $"w1 is switched off, then run '{SwitchedOff}'")]
    [InlineData("wiped holder", "silent", "main does not vote", $"w1 was wiped, then run '{SwitchedOff}'")]
    [InlineData("wiped holder alone", "silent", "main is not seen to vote", "'slipway reprovision w1'")]
    [InlineData("wiped holder, votes", "voting with a spare", "main still votes, although its holder is gone", "runs elsewhere")]
    [InlineData("crashed holder", "silent", "main does not vote", "'slipway validator switch main --to w2'")]
    [InlineData("unseen holder", "voting with a spare", "main votes, but its holder cannot be asked", "'slipway validator logs w1'")]
    [InlineData("no holder", "silent", "main does not vote", "'slipway up'")]
    [InlineData("no identity", "silent", "main does not vote", "copy the key")]
    [InlineData("two holders", "running twice", "main runs twice", "'slipway validator switch main --to w1'")]
    [InlineData("wiped worker", "voting with a spare", "w3 was wiped", "'slipway reprovision w3'")]
    public void One_cause_is_one_finding_with_its_command(string day, string state, string? title, string? fix)
    {
        var status = Status(day);
        var (verdict, printed, page) = (status.Judge(), Print(status), Render(status));

        Assert.Equal(state, Assert.Single(verdict.Validators).StateText);
        Assert.Equal(title, verdict.Findings.SingleOrDefault()?.Title);
        Assert.Contains(fix ?? "The cluster matches the spec.", printed.TrimEnd().Split('\n')[^1], StringComparison.Ordinal);
        var headline = title?.Replace("main ", "Validator main ", StringComparison.Ordinal) ?? "The cluster matches its spec";
        Assert.Matches($"id=\"headline\"[^>]*>{headline}<", page);
        Assert.DoesNotContain(RawError, printed + page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_image_must_be_corrected_before_up_only_if_the_pending_upgrade_has_failed_before(bool hasFailed)
    {
        var upgrade = PlannedAction.Execute("w1", "upgrade Talos") with { HasFailedBefore = hasFailed };

        var verdict = ClusterVerdict.Decide(new VerdictFacts("sample") { Pending = new([upgrade], []) });

        var step = Assert.Single(verdict.Findings).Step!;
        Assert.Equal(hasFailed ? new ManualStep.EditSpec("w1", "talos.installer", null) : null, step.Options[0].Manual);
        Assert.Contains("'slipway up'", step.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_page_sets_the_command_apart_and_keeps_a_good_spare_green()
    {
        var page = Render(Status("dead holder"));

        Assert.Contains($"<code>{SwitchedOff}</code>", page, StringComparison.Ordinal);
        Assert.Contains("<article class=\"good\"><header><h3>w2</h3><b>caught up", page, StringComparison.Ordinal);
    }

    [Fact]
    public void Findings_come_worst_first_and_a_dead_node_hides_no_other_cause()
    {
        var status = Status([Lost("w1"), s_lonelySpare], dead: "w1", wiped: "w3");
        var pending = status.Pending with
        {
            Actions = [PlannedAction.Execute("cp1", "change 1 setting")],
            Problems = [.. status.Pending.Problems, new(PhaseIds.Verify, "mounted volumes", "w2", "ledger has failed")],
        };

        Assert.Equal(
            [(FindingKind.Silent, "main"), (FindingKind.NodeAway, "w3"), (FindingKind.Unmet, "w2"), (FindingKind.Pending, "solana")],
            (status with { Pending = pending }).Findings.Select(finding => (finding.Kind, finding.Subject))
        );
    }

    [Fact]
    public void A_wiped_node_comes_before_a_spare_that_is_catching_up()
    {
        var behind = Member("w2", ValidatorState.Behind) with { Role = ValidatorRoles.Spare, SlotsBehind = 500 };

        var findings = Status([s_holder, behind], wiped: "w3").Findings;

        Assert.Equal([FindingKind.NodeAway, FindingKind.NoSpare], findings.Select(finding => finding.Kind));
    }

    [Fact]
    public void A_crashed_spare_comes_before_a_wiped_node()
    {
        var findings = Status([s_holder, Member("w2", ValidatorState.Stopped)], wiped: "w3").Findings;

        Assert.Equal([FindingKind.NoSpare, FindingKind.NodeAway], findings.Select(finding => finding.Kind));
    }

    [Fact]
    public void Of_two_nodes_that_are_away_the_one_that_can_return_at_once_comes_first() =>
        Assert.Equal("run 'slipway reprovision w2'", Status([Lost("w1"), Lost("w2")], dead: "w1", wiped: "w2").Findings[0].Fix);

    [Fact]
    public void A_node_that_was_reset_is_one_finding()
    {
        var observed = Sample.Converged(s_desired);
        var nodes = new Dictionary<string, NodeObservation>(observed.Nodes) { ["w3"] = Sample.Maintenance(s_desired.Spec.Nodes[^1]) };
        var cluster = observed.Cluster with { Nodes = [.. observed.Cluster.Nodes!.Where(node => node.Name != "w3")] };
        var conditions = NodeCondition.DecideAll(s_desired, observed with { Nodes = nodes, Cluster = cluster });

        var finding = Assert.Single((Status([s_holder, s_spare], wiped: "w3") with { Conditions = conditions }).Findings);

        Assert.Equal(("w3 is in maintenance mode", "run 'slipway up'"), (finding.Title, finding.Fix));
    }

    [Fact]
    public void A_dead_control_plane_is_the_cause_of_a_silent_API()
    {
        var status = Status([Lost("w1"), Lost("w2")], dead: "cp1");
        var pending = status.Pending with { Unknown = [.. status.Pending.Unknown, UnknownPart.OfCluster("etcd", RawError)] };

        var finding = Assert.Single((status with { ApiReady = false, Pending = pending }).Findings);

        Assert.Equal((FindingKind.NoKubernetes, "cp1"), (finding.Kind, finding.Subject));
        Assert.Contains("'slipway node replace cp1 --with ADDRESS", finding.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void Status_denies_host_policies_only_if_the_policies_could_be_read()
    {
        const string Denial = "no node has a host policy";
        var well = Status("well");
        var withoutApi = well with
        {
            ApiReady = false,
            Gaps = new() { Kubernetes = "no response" },
        };

        Assert.Contains(Denial, Print(well), StringComparison.Ordinal);
        Assert.DoesNotContain(Denial, Print(withoutApi), StringComparison.Ordinal);
    }

    [Fact]
    public void A_wiped_node_whose_install_waits_is_mended_by_the_approval()
    {
        var request = new ReinstallRequest
        {
            Node = "w3",
            Address = "",
            Machine = "",
            Reason = "",
            Plan = [],
            FingerprintHash = "",
            Digest = "0123456789abcdef",
            Since = default,
        };

        var finding = Assert.Single(ClusterVerdict.Decide(Status("wiped worker").Facts with { Approvals = [request] }).Findings);

        Assert.EndsWith(
            $"'{request.ToCommand()}'; if the daemon does not run, run 'slipway reprovision w3'",
            finding.Fix,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_missing_Cilium_comes_first_and_nobody_blames_a_validator_that_only_its_agent_could_ask()
    {
        var unasked = new ValidatorReport
        {
            Node = "w3",
            State = ValidatorState.Silent,
            Detail = "does not answer",
        };
        var status = Status([s_holder, s_spare, unasked]) with { MissingNetwork = CiliumPlanner.FindMissing(new() { ApiReady = true }) };

        var finding = Assert.Single(status.Findings);

        Assert.Equal((FindingKind.NoNetwork, AdvisedCommand.Up), (finding.Kind, finding.Step?.Command));
    }

    [Theory]
    [InlineData("Kubelet stopped posting node status.", true)]
    [InlineData("container runtime is down", true)]
    [InlineData("container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady", false)]
    public void A_node_that_only_lacks_the_network_plugin_is_not_lost(string reason, bool isLost) =>
        Assert.Equal(isLost, new KubernetesNode("w1", Ready: false, reason, "", []).IsLost);

    internal static ClusterStatus Status(string day) =>
        day switch
        {
            "well" => Status([s_holder, s_spare]),
            "no spare wanted" => Status([s_holder]),
            "dead spare" => Status([s_holder, Lost("w2")], dead: "w2"),
            "wiped spare" => Status([s_holder, Lost("w2")], wiped: "w2"),
            "crashed spare" => Status([s_holder, Member("w2", ValidatorState.Stopped)]),
            "dead holder" => Status([Lost("w1"), s_lonelySpare], dead: "w1"),
            "wiped holder" => Status([Lost("w1"), s_lonelySpare], wiped: "w1"),
            "wiped holder alone" => Status([Lost("w1")], wiped: "w1"),
            "wiped holder, votes" => Status([Lost("w1"), s_spare], wiped: "w1"),
            "lost pair" => Status([Lost("w1"), Lost("w2")], dead: "w2", wiped: "w1"),
            "crashed holder" => Status([Member("w1", ValidatorState.Stopped), s_lonelySpare]),
            "unseen holder" => Status([Member("w1", ValidatorState.Silent), s_spare]),
            "no holder" => Status([s_lonelySpare with { Node = "w1", Identity = "Unstaked1" }, s_lonelySpare]),
            "no identity" => Status([s_lonelySpare with { MissingIdentity = new("the Secret has no identity.json", "copy the key") }]),
            "two holders" => Status([s_holder, s_holder with { Node = "w2" }]),
            _ => Status([s_holder, s_spare], wiped: "w3"),
        };

    /// <summary>A node that is away leaves errors in the plan, as it does in a cluster.</summary>
    private static ClusterStatus Status(ValidatorReport[] reports, string? dead = null, string? wiped = null)
    {
        var observed = Sample.Converged(s_desired);
        List<string> away = [.. new[] { dead, wiped }.OfType<string>()];
        var nodes = s_desired.Spec.Nodes.ToDictionary(
            node => node.Name,
            node =>
                node.Name == wiped ? Sample.Maintenance(node)
                : node.Name == dead
                    ? new NodeObservation
                    {
                        Name = dead,
                        Mode = NodeMode.Unreachable,
                        Failure = new(FailureReason.Unreachable, RawError),
                    }
                : observed.Nodes[node.Name]
        );
        var cluster = observed.Cluster with
        {
            Etcd = dead == "cp1" ? null : observed.Cluster.Etcd,
            ApiReady = dead != "cp1",
            Nodes = [.. observed.Cluster.Nodes!.Select(node => node with { Ready = !away.Contains(node.Name) })],
        };
        return new()
        {
            Cluster = "solana",
            Nodes = [],
            Etcd = ["cp1"],
            ApiReady = true,
            Release = "cilium",
            PoliciesPresent = 0,
            PoliciesWanted = 0,
            Gaps = new(),
            Bootstrapped = true,
            Pending = new([], [.. away.Select(node => $"{node} has {RawError}")])
            {
                Unknown = [.. away.Select(node => new UnknownPart(node, RawError))],
                ConditionWarnings = [.. away.Select(node => new PlanWarning($"{node} has {RawError}") { Node = node })],
                Problems = [.. away.Select(node => new UnmetVerification(PhaseIds.Nodes, "Ready nodes", node, RawError))],
            },
            Conditions = NodeCondition.DecideAll(s_desired, observed with { Nodes = nodes, Cluster = cluster }),
            WantedValidators = [s_main],
            Validators = reports,
        };
    }

    [Theory]
    [InlineData(false, "'slipway up' would be refused: cp1: it is harmful; set name to lab in the spec")]
    [InlineData(true, "run 'slipway up', which shows the plan and asks")]
    public void A_pending_change_that_up_would_refuse_gets_the_way_out_of_that_refusal(bool isRetry, string fix)
    {
        var step = isRetry ? NextStep.Retry("run the same command again") : new NextStep("set name to lab in the spec");
        var facts = new VerdictFacts("lab")
        {
            Pending = new Plan([PlannedAction.Update("cp1", "change 1 setting")], [])
            {
                Refusals = [new(["cp1"], "it is harmful", "lab", "other", step)],
            },
        };

        Assert.Equal(fix, Assert.Single(ClusterVerdict.Decide(facts).Findings).Fix);
    }

    private static ValidatorReport Member(string node, ValidatorState state) =>
        new()
        {
            Node = node,
            State = state,
            Detail = $"is {state}",
            Pair = "main",
            SlotsBehind = state == ValidatorState.CaughtUp ? 0 : null,
        };

    private static ValidatorReport Lost(string node) =>
        Member(node, ValidatorState.Silent) with
        {
            Detail = RawError,
            Loss = $"Kubernetes has lost contact with {node}",
        };

    private static string Print(ClusterStatus status)
    {
        using var text = new StringWriter();
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Ansi = AnsiSupport.No, Out = new AnsiConsoleOutput(text) });
        console.Profile.Width = 1000;
        StatusView.Write(console, status);
        return text.ToString();
    }

    private static string Render(ClusterStatus status) =>
        new StatusPage(new(new(status, default, Drift.Find(status)), null, new RepairState()), new Redactor(), default).Render();
}
