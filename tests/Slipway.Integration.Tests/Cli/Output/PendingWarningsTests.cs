using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Failures;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Identity;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;

namespace Slipway.Integration.Tests.Cli.Output;

/// <summary>Warnings are printed next to the prompt, and never in addition to an error that says the same.</summary>
public sealed class PendingWarningsTests
{
    private static readonly Diagnostic s_fault = CreateFinding("validators[0].nodes", "w1 has no ledger disk");
    private static readonly Diagnostic s_other = CreateFinding("validators[1].nodes", "w1 has no ledger disk");
    private static readonly ChangeRefusal s_refusal = new(["w1"], "the pod range cannot change", "a", "b", "set network.podCIDRs");

    private static readonly SlipwayException s_refused = new(FailureReason.Unsafe, $"{s_refusal}")
    {
        Hint = $"nothing was changed; {s_refusal.Hint}",
    };

    private static readonly PlannedAction s_wipe = PlannedAction.Execute("w1", "empty") with { Loss = "its ledger" };

    private static string Predicted => $"{PlanWarning.RefusalPrefix}{s_refusal}; {s_refusal.Hint}";

    [Fact]
    public async Task A_finding_that_stops_the_plan_is_only_an_error_and_the_others_stay_warnings()
    {
        var text = await RunAsync([s_fault, s_other], proposal: null, new BadInputException([s_fault]));

        Assert.Equal($"{AsWarning(s_other)}\n{s_fault}\n", text);
    }

    [Fact]
    public async Task Findings_are_printed_also_if_the_command_shows_no_plan_after_all()
    {
        var text = await RunAsync([s_fault], proposal: null, error: null);

        Assert.Equal($"{AsWarning(s_fault)}\n", text);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task All_warnings_stand_between_the_changes_and_the_losses(bool isDryRun)
    {
        var proposal = new Proposal(new Plan([s_wipe], ["of the plan"]), UpOperation.Phases) { Warnings = ["a note"] };

        var text = await RunAsync([s_fault], proposal, error: null, isDryRun);

        Assert.Matches(@"\nPlan: .*\n.*no ledger disk\nwarning: a note\nwarning: of the plan\n\nThis plan destroys .*\n.*ledger\n\z", text);
    }

    [Fact]
    public async Task A_refusal_is_only_an_error()
    {
        var finding = CreateFinding("network.podCIDRs", s_refusal.Message);

        var text = await RunAsync([finding], CreateRefusedProposal(Predicted), s_refused);

        Assert.DoesNotContain("warning", text, StringComparison.Ordinal);
        Assert.Contains("cluster.yaml:7:3: network.podCIDRs: see the error below\n", text, StringComparison.Ordinal);
        Assert.EndsWith($"error: {s_refused.Message}\nhint: {s_refused.Hint}\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_stays_a_warning_if_it_says_more_than_the_error()
    {
        var warning = $"{Predicted}; or build a new cluster";

        var text = await RunAsync([], CreateRefusedProposal(warning), s_refused);

        Assert.Contains($"warning: {warning}\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_stays_a_warning_if_the_run_fails_for_another_reason()
    {
        var unreachable = new SlipwayException(FailureReason.Unreachable, "w2 is down");

        var text = await RunAsync([], CreateRefusedProposal(Predicted), unreachable);

        Assert.EndsWith($"warning: {Predicted}\nerror: w2 is down\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_predicted_refusal_is_printed_also_if_the_run_succeeds()
    {
        var text = await RunAsync([], CreateRefusedProposal(Predicted), error: null);

        Assert.EndsWith($"warning: {Predicted}\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stale_etcd_member_is_one_warning_in_the_plan()
    {
        var text = await RunAsync([], ProposeWithStaleMember() with { Ending = null }, error: null);

        Assert.StartsWith("warning: ", FindOnlyLineOfStaleMember(text), StringComparison.Ordinal);
        Assert.DoesNotContain("matches the spec", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stale_etcd_member_that_fails_the_run_is_only_in_the_error()
    {
        var proposal = ProposeWithStaleMember();

        var text = await RunAsync([], proposal, proposal.Ending);

        Assert.StartsWith("  found ", FindOnlyLineOfStaleMember(text), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_warning_about_a_node_does_not_hide_its_connection_error(bool isDryRun)
    {
        var warning = new PlanWarning("w1 is down") { Node = "w1" };
        var plan = new Plan([], [warning.Text]) { ConditionWarnings = [warning], Unknown = [new UnknownPart("w1", "no route to host")] };

        var text = await RunAsync([], new Proposal(plan, UpOperation.Phases), error: null, isDryRun);

        Assert.Contains("unknown: w1: no route to host\n", text, StringComparison.Ordinal);
    }

    private static Proposal ProposeWithStaleMember()
    {
        var desired = Sample.Desired();
        var observed = Sample.Converged(desired);
        observed = observed with { Cluster = observed.Cluster with { StaleMembers = ["cp3"] } };
        var plan = Planner.Plan(desired, observed) with { Problems = [.. EtcdProblems.Find(desired.Spec, observed)] };
        var ending = SkippedNodes.CreateError(SkippedNodes.Find(desired, observed), desired, observed);
        return new(plan, UpOperation.Phases) { Ending = ending };
    }

    private static string FindOnlyLineOfStaleMember(string text) =>
        Assert.Single(text.Split('\n'), line => line.Contains("cp3 is no longer a member of etcd", StringComparison.Ordinal));

    private static Diagnostic CreateFinding(string path, string message) =>
        Diagnostic.AtLine("cluster.yaml", 7, 3, message) with
        {
            Path = path,
        };

    private static Diagnostic AsWarning(Diagnostic finding) => finding with { Severity = Severity.Warning };

    private static Proposal CreateRefusedProposal(string warning) =>
        new(new Plan([s_wipe], [warning]), UpOperation.Phases) { Refusal = s_refused };

    /// <summary>Acts like a command with --yes: opens the spec, shows the plan if there is one, and ends with the error if any.</summary>
    /// <returns>Standard output and standard error, in the order in which they were written.</returns>
    private static async Task<string> RunAsync(Diagnostic[] findings, Proposal? proposal, Exception? error, bool isDryRun = false)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = text,
            Error = text,
            Variable = _ => null,
            WorkingFolder = "/",
            Time = TimeProvider.System,
        };
        var settings = new GlobalSettings { Yes = true };
        var cancellationToken = TestContext.Current.CancellationToken;
        using (var output = new CliOutput(environment, settings, new Redactor()))
        {
            output.Warnings.DefersFindings = true;
            var context = new CommandContext(CommandTree.Build().Parse([]), settings, output, environment);
            DiagnosticsView.WriteRelevant(context, findings);
            if (proposal is not null && isDryRun)
            {
                OperationCommand.Print(context, proposal);
            }
            else if (proposal is not null)
            {
                await new TerminalApprover(context).ApproveAsync(proposal, cancellationToken);
            }

            if (error is not null)
            {
                FailureReport.Create(error, context, cancellationToken).Write(output);
            }
        }

        return text.ToString();
    }
}
