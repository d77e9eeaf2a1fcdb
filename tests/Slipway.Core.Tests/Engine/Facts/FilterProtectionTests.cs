using Slipway.Core.Configs;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades;
using Slipway.Core.Verdicts;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Facts;

/// <summary>The one answer about a node's XDP filter, and how the plan, the verdict, 'doctor' and 'verify' show it.</summary>
public sealed class FilterProtectionTests
{
    private const string Current = """ "limitsWithoutStake": true """;
    private const string Old = """ "version": "0.6.0" """;
    private const string Listed = """{"ageSeconds": 1, "hasNode": true}""";
    private const string Unlisted = """{"ageSeconds": 1, "hasNode": false, "stale": "this node is not in the stake table"}""";
    private const string Stale = """{"ageSeconds": 900, "hasNode": true, "stale": "the source is unreachable"}""";

    [Theory]
    [InlineData("off", "null", Current, "off: it was switched off")]
    [InlineData("observe", Listed, Current, "observing: mode observe drops nothing")]
    [InlineData("guard", "null", Current, "protecting, without priority for stake (no validator on the node reports stakes)")]
    [InlineData("guard", "null", Current + """, "version": "0.7.0" """, "protecting, without priority for stake (xdp.stake is not set)")]
    [InlineData(
        "guard",
        Listed,
        Current + """, "interfaces": [{"name": "eth0", "slot": "own", "attach": "tcx", "why": "no XDP at MTU 9000"}]""",
        "protecting with priority for stake; it runs at tc instead of XDP on eth0, which needs more CPU (no XDP at MTU 9000)"
    )]
    [InlineData("guard", Unlisted, Current, "protecting, without priority for stake until a validator runs")]
    [InlineData("enforce", Stale, Current, "protecting, without priority for stake (the source is unreachable)")]
    [InlineData("guard", Listed, Current, "protecting with priority for stake")]
    [InlineData("guard", Listed, Current + """, "heartbeatStale": true""", "observing: the filter lost contact")]
    [InlineData("guard", Listed, Current + """, "interfaces": []""", "off: it is not attached")]
    [InlineData("guard", Listed, Old, "protecting with priority for stake")]
    [InlineData("guard", Stale, Old, "observing: an extension before 0.7.0")]
    [InlineData("enforce", Stale, Old, "protecting, without priority")]
    [InlineData("enforce", Unlisted, Old, "observing: an extension before 0.7.0")]
    [InlineData("observe", "null", Old, "observing: an extension before 0.7.0")]
    public void The_state_follows_from_the_agents_status(string mode, string stake, string fields, string expected) =>
        Assert.StartsWith(expected, $"{Status(mode, stake, fields).DecideProtection()}", StringComparison.Ordinal);

    [Theory]
    [InlineData("mode: observe", Current, "run 'slipway xdp mode guard'")]
    [InlineData("mode: guard", Current, "run 'slipway up'")]
    [InlineData("mode: guard", Old, "'slipway extension installer', then 'slipway up'")]
    [InlineData("mode: observe", Old, "then 'slipway up' and 'slipway xdp mode guard'")]
    [InlineData("mode: guard, version: 0.6.0", Old, "remove xdp.version")]
    public void An_observing_filter_has_a_next_step(string xdp, string fields, string step)
    {
        var spec = Desired(xdp).Spec;

        Assert.Contains(
            step,
            Status("observe", "null", fields).DecideProtection().WithStep(spec, spec.Nodes[^1]).Fix,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("mode: observe", "0.7.0", "only observes, and drops nothing; to drop floods, run 'slipway xdp mode guard'")]
    [InlineData("mode: off", "0.7.0", "is off, and drops nothing; to drop floods, run 'slipway xdp mode guard'")]
    [InlineData("mode: guard", "0.7.0", "flooded (mode: guard); staked senders get no priority, because")]
    [InlineData("mode: guard, stake: {rpc: 'https://rpc.example'}", "0.7.0", "get no priority until a validator runs")]
    [InlineData("mode: guard, stake: {rpc: 'https://rpc.example'}", "0.6.0", "but not until a validator runs")]
    [InlineData("mode: guard", "0.6.0", "only observes: its extension drops no flood without a stake table")]
    public void The_plan_says_what_the_filter_will_do(string xdp, string version, string warning)
    {
        var warnings = FilterWarnings.Find(Desired(xdp), Observe(version, "mode: observe"));

        Assert.Contains(warning, Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mode: guard, version: 0.7.0", "0.6.0", true)]
    [InlineData("mode: guard, version: 0.6.0", "0.5.0", false)]
    [InlineData("mode: observe, version: 0.7.0", "0.6.0", false)]
    [InlineData("mode: guard", "0.6.0", false)]
    public void The_plan_of_an_upgrade_lists_what_the_filter_newly_drops(string xdp, string version, bool dropsMore)
    {
        var warnings = UpgradeWarnings.Find(Desired(xdp), Observe(version, xdp)).ToList();

        Assert.Equal(dropsMore, warnings.Exists(warning => warning.Contains("also drops: floods without", StringComparison.Ordinal)));
        Assert.Equal(dropsMore, warnings.Exists(warning => warning.Contains("policies.denyCIDRs", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_plan_of_an_upgrade_says_that_the_specs_limits_count_all_ports()
    {
        const string xdp = "mode: guard, version: 0.7.0, limits: {known: {total: {packetsPerSecond: 90000}}}";

        var warnings = UpgradeWarnings.Find(Desired(xdp), Observe("0.6.0", xdp));

        Assert.Contains(warnings, warning => warning.Contains("xdp.limits on all ports of a role together", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("mode: guard", "0.6.0", false)]
    [InlineData("mode: guard, version: 0.6.0", "0.6.0", false)]
    [InlineData("mode: guard, version: 0.7.0", "0.6.0", true)]
    [InlineData("mode: guard", "0.7.0", true)]
    [InlineData("mode: guard, stake: {rpc: 'https://rpc.example'}", "0.6.0", true)]
    public void An_old_agent_that_cannot_act_on_a_mode_keeps_its_settings(string xdp, string version, bool changes)
    {
        var desired = Desired(xdp);
        var seen = Observe(version, "mode: observe").Nodes["v1"];

        var config = ConfigPlanner.Wanted(desired, desired.Spec.Nodes[^1], seen, desired.Configs[desired.Spec.Nodes[^1].Name]);

        Assert.Equal(changes, ConfigDiff.Between(seen.Config!.Reveal(), config.Reveal()).Count > 0);
    }

    [Fact]
    public void A_missing_filter_is_a_problem_even_while_its_upgrade_is_pending()
    {
        var facts = new VerdictFacts("lab")
        {
            MissingFilters = ["v1"],
            Pending = new Plan([PlannedAction.Update("v1", "upgrade", ActionCost.Upgrade) with { Phase = PhaseIds.Upgrade }], []),
        };

        var worst = ClusterVerdict.Decide(facts).Findings[0];

        Assert.Equal(("the XDP filter is missing on v1", Urgency.High), (worst.Title, worst.Urgency));
    }

    [Fact]
    public void Doctor_says_that_a_node_without_the_filter_booted_another_image()
    {
        var spec = Desired("mode: guard").Spec;
        var seen = Observe("0.7.0", "mode: guard").Nodes["v1"] with { Boot = new() };
        var subject = Subjects.Worker() with { Spec = spec, Node = spec.Nodes[^1], Seen = seen };

        var line = subject.Lines("xdp.extension").First(line => line.Subject is null);

        Assert.Equal(CheckOutcome.Fail, line.Outcome);
        Assert.Contains("booted another image", line.Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(60, false)]
    public void Doctor_calls_a_filter_protecting_only_by_a_current_status(int age, bool isProtecting)
    {
        var spec = Desired("mode: guard").Spec;
        var now = DateTimeOffset.UnixEpoch.AddSeconds(age);
        var detail = NodeDetail.Nothing with
        {
            Extensions = [new(FilterExtension.Name, FilterExtension.Version)],
            Services = [new(FilterExtension.Service, "Running", true, "")],
            Clock = new("ntp", now, now),
        };
        var status = FormatStatus("guard", Listed, Current + """, "writtenAt": "1970-01-01T00:00:00Z", "everySeconds": 5""");
        var subject = Subjects.Worker() with { Spec = spec, Node = spec.Nodes[^1], Detail = detail };

        var lines = subject.WithFile(FilterExtension.StatusFile, new(status, null)).Lines("xdp.extension");

        Assert.Equal(isProtecting, lines.Any(line => line.Subject == "protection"));
    }

    [Fact]
    public void The_plan_suggests_a_pending_upgrade_before_a_mode_that_needs_it()
    {
        var desired = Desired($"mode: observe, version: {FilterExtension.Version}");

        var warnings = FilterWarnings.Find(desired, Observe("0.6.0", "mode: observe"));

        Assert.EndsWith("run 'slipway up' and 'slipway xdp mode guard'", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_that_upgrades_nothing_promises_no_drops_of_an_old_agent()
    {
        var desired = Desired($"mode: guard, version: {FilterExtension.Version}");

        var warnings = FilterWarnings.FindWithoutUpgrade(desired, Observe("0.6.0", "mode: observe"));

        Assert.Matches("only observes: .* run 'slipway up'$", Assert.Single(warnings));
    }

    [Fact]
    public void The_plan_promises_drops_on_a_node_without_the_filter_only_after_its_upgrade()
    {
        var observed = Observe("0.7.0", "mode: observe");
        var nodes = new Dictionary<string, NodeObservation> { ["v1"] = observed.Nodes["v1"] with { Boot = new() } };

        var warnings = FilterWarnings.Find(Desired("mode: guard"), observed with { Nodes = nodes });

        Assert.Contains("once the node has booted an image with the filter", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void An_old_agent_needs_the_upgrade_first_if_the_spec_has_lost_its_stake_source()
    {
        var spec = Desired("mode: observe").Spec;

        var protection = Status("observe", Listed, Old).DecideProtection().WithStep(spec, spec.Nodes[^1]);

        Assert.EndsWith("'slipway up' and 'slipway xdp mode guard'", protection.Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("guard", SuccessOutcome.Proven)]
    [InlineData("observe", SuccessOutcome.NotSetUp)]
    internal void Verify_gives_a_check_mark_only_if_every_node_is_protected(string mode, SuccessOutcome outcome)
    {
        var answers = WithLastNode(FilterMode.Observe, node =>
            node with
            {
                Filter = ChangeStatus(node, status => status with { Mode = Enum.Parse<FilterMode>(mode, ignoreCase: true) }),
            }
        );

        var success = SuccessCriteria.All.Single(criterion => criterion.Id == "xdp").Evaluate(CriteriaList.Evaluate(answers));

        Assert.Equal(outcome, success.Outcome);
    }

    [Theory]
    [InlineData(FilterMode.Off, false, EvidenceOutcome.NotApplicable, "off: it was switched off", "run 'slipway xdp mode guard'")]
    [InlineData(FilterMode.Guard, true, EvidenceOutcome.Failed, "off: its agent is stopped", "run 'slipway up'")]
    public void Verify_reports_a_filter_that_is_off(FilterMode mode, bool isStopped, EvidenceOutcome outcome, string state, string fix)
    {
        var spec = Desired($"mode: {mode}".ToLowerInvariant()).Spec;
        var protection = FilterProtection.Decide(hasExtension: true, isStopped, Status("off", "null", Current).Summarize());
        var answers = WithLastNode(mode, node => node with { Protection = protection.WithStep(spec, spec.Nodes[^1]) });

        var proofs = CriteriaList.Evaluate(answers).Single(line => line.Id == "xdp.protection").Proofs;

        var proof = Assert.Single(proofs, proof => proof.Nodes.Contains(answers.Nodes[^1].Node));
        Assert.Equal((outcome, state, fix), (proof.Outcome, proof.Value, proof.Fix));
    }

    [Theory]
    [InlineData("null")]
    [InlineData(Unlisted)]
    public void The_load_test_proves_the_rate_limits_without_a_validator_or_a_stake_table(string stake)
    {
        var before = Status("guard", stake, Current) with { Guard = new(Armed: false, Arms: 0) };
        var after = before with
        {
            Guard = new(Armed: true, Arms: 1),
            Counters =
            [
                new("Unknown", "Pass", "Accepted", 10_000) { Role = "Rpc" },
                new("Unknown", "Drop", "SourceLimit", 8000) { Role = "Rpc" },
            ],
        };
        var answers = WithLastNode(FilterMode.Guard, node =>
            node with
            {
                Filter = ChangeStatus(node, status => before with { WrittenAt = status.WrittenAt }),
                Trial = ProvenCluster.Told(new GuardTrial(before, after, Sent: 18_000)),
                IsValidatorAbsent = true,
            }
        );
        var spec = answers.Desired.Spec;
        spec = spec with { Xdp = spec.Xdp with { Stake = before.Stake is null ? null : spec.Xdp.Stake } };

        var lines = CriteriaList.Evaluate(answers with { Desired = answers.Desired with { Spec = spec }, Nodes = [answers.Nodes[^1]] });

        Assert.Null(GuardTrial.FindObstacle(before));
        Assert.Equal(EvidenceOutcome.Proven, lines.Single(line => line.Id == "xdp.limits").Outcome);
        Assert.Equal(EvidenceOutcome.NotApplicable, lines.Single(line => line.Id == "xdp.priorities").Outcome);
    }

    private static Answer<IReadOnlyList<FilterStatus>> ChangeStatus(NodeAnswers node, Func<FilterStatus, FilterStatus> change) =>
        node.Filter with
        {
            Value = [.. node.Filter.Value!.Select(change)],
        };

    private static ClusterAnswers WithLastNode(FilterMode mode, Func<NodeAnswers, NodeAnswers> change)
    {
        var all = ProvenCluster.Answers;
        var spec = all.Desired.Spec with { Xdp = all.Desired.Spec.Xdp with { Mode = mode } };
        return all with { Desired = all.Desired with { Spec = spec }, Nodes = [.. all.Nodes.SkipLast(1), change(all.Nodes[^1])] };
    }

    private static FilterStatus Status(string mode, string stake, string fields) => FilterStatus.Read(FormatStatus(mode, stake, fields))!;

    private static string FormatStatus(string mode, string stake, string fields) =>
        $$"""
            {
              "schema": 1, "config": {}, "mode": "{{mode}}", "stake": {{stake}},
              "interfaces": [{"name": "eth0", "slot": "own", "attach": "driver"}], {{fields}}
            }
            """;

    /// <summary>A validator node that runs this version of the extension, with the settings of <paramref name="xdp"/>.</summary>
    private static ObservedState Observe(string version, string xdp)
    {
        var desired = Desired(xdp);
        var seen = Sample.Configured(desired, desired.Spec.Nodes[^1]) with
        {
            Boot = new() { Extensions = [new(FilterExtension.Name, version)] },
        };
        return new(new Dictionary<string, NodeObservation> { ["v1"] = seen }, new ClusterObservation(), new LocalObservation());
    }

    private static DesiredState Desired(string xdp)
    {
        var read = SpecReader.Read(
            "c",
            $$"""
            name: lab
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.33.5}
            nodes:
              - {name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda} }
              - {name: v1, address: 10.0.0.21, role: worker, profile: agave, install: {disk: /dev/sda} }
            profiles: {agave: {installer: 'registry.example/installer:v1.13.9'} }
            policies: {denyCIDRs: [203.0.113.0/24]}
            xdp: { {{xdp}} }
            """
        );
        var spec = read.Spec ?? throw new InvalidOperationException(string.Join('\n', read.Findings));
        var config = new Sensitive(
            $"""
            apiVersion: v1alpha1
            kind: ExtensionServiceConfig
            name: {FilterExtension.Name}
            configFiles:
              - mountPath: {FilterExtension.ConfigFile}
                content: |
                  {AgentConfigJson.Render(spec, spec.Nodes[^1]).TrimEnd().ReplaceLineEndings("\n      ")}

            """
        );
        return Sample.Desired() with { Spec = spec, Configs = spec.Nodes.ToDictionary(node => node.Name, _ => config) };
    }
}
