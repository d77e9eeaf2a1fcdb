using Slipway.Cli.Output;
using Slipway.Cli.Output.Pages;
using Slipway.Cli.Output.Views;
using Slipway.Core.Evidence;
using Slipway.Integration.Tests.Cli.Output;
using Slipway.Testing.Clusters;
using Spectre.Console;

namespace Slipway.Integration.Tests.Core.Checks.Verify;

/// <summary>Many readers see only the first sentence: it must not promise more than was seen.</summary>
public sealed class HeadlineTests
{
    private static readonly ClusterAnswers s_well = ProvenCluster.Answers;

    [Fact]
    public void It_says_what_failed_and_what_was_not_measured()
    {
        Assert.Equal("Every criterion that applies to this cluster is proven or configured.", Report(s_well).Headline);
        Assert.Equal(
            "Nothing failed, but 1 criterion was not measured: the performance targets.",
            Report(s_well with { Bench = null }).Headline
        );
        Assert.Equal("Nothing failed, but 8 criteria were not measured.", Report(s_well with { Probes = null }).Headline);
        Assert.Equal("1 criterion failed.", Report(s_well with { Bench = ProvenCluster.Bench(1) }).Headline);
        Assert.Equal(
            "1 criterion failed, and 10 criteria were not measured, among them the performance targets.",
            Report(s_well with { Bench = null, Probes = ProbeAnswers.Failed("no pod"), HubbleUi = ProvenCluster.Told("502") }).Headline
        );
        Assert.Equal(
            "In this simulation every criterion that applies to this cluster passes.",
            (Report(s_well) with { Simulated = true }).Headline
        );
    }

    [Fact]
    public void The_brief_headline_counts_the_rows_below_it()
    {
        var rows = Print(EvidenceView.WriteBriefly, Report(s_well with { Bench = null, Probes = null }));

        Assert.Equal("Nothing failed, but 3 criteria below were not measured.", rows[0]);
        Assert.Equal(3, rows.Count(row => row.StartsWith('?') && row.EndsWith("  not measured", StringComparison.Ordinal)));
        Assert.Equal("Nothing failed, but some details were not measured.", Report(s_well with { Suite = null }).BriefHeadline);
    }

    [Fact]
    public void A_terminal_shows_every_failed_and_unknown_criterion_but_none_that_passed()
    {
        var well = Report(s_well);
        var (failed, unknown, passed) = (well.Lines[0], well.Lines[1], well.Lines[2]);
        var report = well with
        {
            Lines =
            [
                failed with
                {
                    Outcome = EvidenceOutcome.Failed,
                },
                unknown with
                {
                    Outcome = EvidenceOutcome.Unknown,
                },
                .. well.Lines.Skip(2),
            ],
        };

        var rows = Screens.OnBriefTerminal(console => EvidenceView.Write(console, report)).Split('\n');

        Assert.Contains($"✗  {failed.Asked}", rows);
        Assert.Contains($"?  {unknown.Asked}", rows);
        Assert.DoesNotContain(rows, row => row.Contains(passed.Asked, StringComparison.Ordinal));
    }

    [Fact]
    public void A_terminal_shows_the_common_reason_of_many_unknown_criteria_once()
    {
        var report = Report(s_well);
        var proof = Proof.From(command: null, Finding.Unknown("w2: does not respond"));
        var lines = report.Lines.Select(line => line with { Outcome = EvidenceOutcome.Unknown, Proofs = [proof] });

        var rows = Screens.OnBriefTerminal(console => EvidenceView.Write(console, report with { Lines = [.. lines] })).Split('\n');

        Assert.Single(rows, row => row.Contains("w2: does not respond", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_with_many_reasons_neither_fills_the_terminal_nor_hides_the_reason_of_another_node()
    {
        var report = Report(s_well);
        var lines = report.Lines.Select(line => MakeUnknown(line, "w2", $"no route while checking {line.Id}")).ToList();
        lines[^1] = MakeUnknown(lines[^1], "w1", "the probe pod did not start");

        var screen = Screens.OnBriefTerminal(console => EvidenceView.Write(console, report with { Lines = lines }));

        Assert.Equal(3, screen.Split('\n').Count(row => row.Contains("w2: no route", StringComparison.Ordinal)));
        Assert.Contains("w1: the probe pod did not start", screen, StringComparison.Ordinal);
        Assert.Contains($"and {lines.Count - 4} more", screen, StringComparison.Ordinal);

        static EvidenceLine MakeUnknown(EvidenceLine line, string node, string reason)
        {
            var proof = Proof.From(command: null, Finding.Unknown(reason)) with { Nodes = [node] };
            return line with { Outcome = EvidenceOutcome.Unknown, Proofs = [proof] };
        }
    }

    [Fact]
    public void Page_and_JSON_name_what_was_not_measured()
    {
        var report = Report(s_well with { Bench = null, Suite = null });

        var (page, json) = (EvidencePage.Render(report), Json.Document("EvidenceReport", report));

        var top = page[..page.IndexOf("<section>", StringComparison.Ordinal)];
        Assert.Contains(report.Headline, top, StringComparison.Ordinal);
        Assert.Contains("<a href=\"#performance.measured\">50,000 packets/s", top, StringComparison.Ordinal);
        Assert.DoesNotContain("simulated", page, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(report.Headline, (string?)json["headline"]);
        Assert.Equal(["connectivity.suite", "performance.measured"], json["notMeasured"]!.AsArray().Select(id => (string?)id));
        Assert.False(json.ContainsKey("simulated"));
    }

    [Fact]
    public void The_eight_criteria_of_success_tick_only_what_was_measured()
    {
        var json = Json.Document("EvidenceReport", Report(s_well with { Bench = null, Probes = null }))["success"]!.AsArray();

        Assert.Equal(Enumerable.Repeat(SuccessOutcome.Proven, 8), Report(s_well).Success.Select(line => line.Outcome));
        Assert.Equal(
            ["kube-proxy not-measured", "policies not-measured", "performance not-measured"],
            json.Where(line => $"{line!["outcome"]}" != "proven").Select(line => $"{line!["id"]} {line["outcome"]}")
        );
    }

    [Fact]
    public void One_line_is_enough_to_take_the_tick_from_a_criterion_of_success()
    {
        var lines = Report(s_well).Lines;
        foreach (var criterion in SuccessCriteria.All)
        {
            Assert.All([.. criterion.ProvenBy, .. criterion.RefutedBy], id =>
                Assert.Equal(SuccessOutcome.Failed, With(id, EvidenceOutcome.Failed))
            );
            Assert.All(criterion.ProvenBy, id => Assert.Equal(SuccessOutcome.NotMeasured, With(id, EvidenceOutcome.Unknown)));
            Assert.All(criterion.ProvenBy, id => Assert.Equal(SuccessOutcome.NotSetUp, With(id, EvidenceOutcome.NotApplicable)));

            SuccessOutcome With(string id, EvidenceOutcome outcome) =>
                criterion.Evaluate([.. lines.Select(line => line.Id == id ? line with { Outcome = outcome } : line)]).Outcome;
        }
    }

    [Fact]
    public void Every_failure_but_a_pending_change_crosses_one_of_the_eight() =>
        Assert.Equal(
            ["cluster.converged"],
            Report(s_well).Lines.Select(line => line.Id).Except(SuccessCriteria.All.SelectMany(one => one.ProvenBy.Concat(one.RefutedBy)))
        );

    [Fact]
    public void A_repeated_setting_is_called_configured()
    {
        var report = Report(s_well);

        var configured = Json.Document("EvidenceReport", report)["lines"]!.AsArray().Where(line => (bool)line!["configured"]!);

        Assert.Equal(
            [
                "cilium.settings",
                "cilium.masquerading",
                "cilium.routing",
                "policies.boot",
                "policies.internal-ports",
                "performance.socket-lb",
                "performance.dsr",
            ],
            configured.Select(line => (string?)line!["id"])
        );
        Assert.Contains("  conf Replies go straight back to the client (DSR)", Print(EvidenceView.Write, report));
        Assert.Contains(">Configured</span><h3>Replies go", EvidencePage.Render(report), StringComparison.Ordinal);
    }

    [Fact]
    public void Both_reports_end_with_what_failed()
    {
        var report = Report(s_well with { HubbleUi = ProvenCluster.Told("502") });

        Assert.All([Print(EvidenceView.Write, report), Print(EvidenceView.WriteBriefly, report)], rows =>
        {
            Assert.Matches("^✗  Hubble shows flows +failed: hubble.ui$", rows[^8]);
            Assert.Equal(["✗  The Hubble UI responds", "   no web page"], rows[^3..^1]);
            Assert.StartsWith("   fix: ", rows[^1], StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Each_unticked_row_is_followed_by_its_next_command(bool hasPolicies)
    {
        var values = s_well.Desired.CiliumValues.DeepClone().AsObject();
        values["policyAuditMode"] = true;
        var spec = s_well.Desired.Spec with
        {
            Xdp = new(),
            Policies = new() { Enabled = hasPolicies, Gossip = new(8000, 8030) },
        };
        var answers = s_well with
        {
            Desired = s_well.Desired with { Spec = spec, CiliumValues = values },
            Nodes =
            [
                .. s_well.Nodes.Select(node => node with { Host = ProvenCluster.Told(ProvenCluster.Host("audit-ingress")), Trial = null }),
            ],
            Bench = null,
            Probes = null,
        };
        var report = Report(answers);

        var text = string.Join('\n', Print(EvidenceView.WriteBriefly, report with { NextSteps = SuccessHints.Create(answers, report) }));

        Assert.Matches(@"kube-proxy .*\n   next: .* without --passive", text);
        Assert.Matches(@"XDP program .*\n   next: set xdp.mode: guard", text);
        Assert.Matches(@"policies are enforced .*\n   next: run 'slipway\spolicy\senforce'", text);
        Assert.Matches(@"targets are met .*\n   next: run 'slipway\sbench\snetwork'", text);
        Assert.DoesNotMatch(@"✓.*\n   next", text);
    }

    [Fact]
    public void The_brief_report_fits_one_screen_however_much_failed()
    {
        var report = Report(s_well with { Bench = null }) with { Simulated = true };
        var proof = Proof.From(null, Finding.Failed(string.Join(' ', Enumerable.Repeat("wrong", 20)), "mend it"));
        var lines = report.Lines.ToArray();
        for (var index = 0; index < lines.Length; index++)
        {
            lines[index] = lines[index] with { Outcome = EvidenceOutcome.Failed, Proofs = [proof] };

            var rows = Print(EvidenceView.WriteBriefly, report with { Lines = lines });

            // The two marks of a simulation and the prompt take the other three rows.
            Assert.InRange(rows.Length, 12, 21);
            Assert.All([.. rows, $"✗  {lines[index].Asked}"], row => Assert.True(row.Length <= 80, row));
        }
    }

    private static string[] Print(Action<IAnsiConsole, EvidenceReport> view, EvidenceReport report) =>
        Screens.OnTerminal(console => view(console, report)).TrimEnd().Split('\n');

    private static EvidenceReport Report(ClusterAnswers answers) =>
        new()
        {
            Cluster = "lab",
            Time = DateTimeOffset.UnixEpoch,
            Lines = CriteriaList.Evaluate(answers),
        };
}
