using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Composition;
using Slipway.Cli.Failures;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Cli.Reporting;
using Slipway.Core.Failures;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>The output of a run reports every finding, but none as both a warning and an error.</summary>
public sealed class RunOutputTests : IDisposable
{
    private const string NewFingerprint = "DPEVy4oUQG3rjFBbH4lYGQFFXmUXJ4tXqXIKfWfZB2c=";

    private readonly FakeCluster _world = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_report_lists_all_warnings_that_still_apply()
    {
        var phases = new RunPhases(UpOperation.Phases.All) { IsUp = true, Remaining = (_, _) => new Plan([], ["foreseen", "surprise"]) };

        var text = await RunAsync(
            async (readOnly, token) =>
            {
                var up = await UpOperation.Create()(readOnly, token);
                return up with { Plan = up.Plan with { Warnings = ["foreseen"] }, Phases = phases };
            }
        );

        Assert.Equal(2, text.Split('\n').Count(line => line == "warning: foreseen"));
        Assert.Single(text.Split('\n'), line => line == "warning: surprise");
    }

    [Fact]
    public async Task A_skipped_node_is_only_an_error()
    {
        await _world.UpAsync(Cancel);
        Wipe("w1");

        var text = await RunAsync(UpOperation.Create());

        Assert.Matches("error: w1.*was wiped, and was skipped", text);
        Assert.DoesNotContain("warning: w1 ", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_is_lost_after_the_plan_is_a_warning_if_the_run_ends_with_another_error()
    {
        await _world.UpAsync(Cancel);
        _world.Reporter.OnEvent += _ => _world.Nodes["w1"].IsDead = true;
        _world.Reporter.OnEvent += FailAfterConnecting;

        var text = await RunAsync(UpOperation.Create());

        Assert.Matches("(?s)\nwarning: w1 was skipped: .*\nerror: .*another failure", text);
    }

    [Fact]
    public async Task A_skip_that_the_plan_predicted_is_one_warning_if_the_run_ends_with_another_error()
    {
        await _world.UpAsync(Cancel);
        Wipe("w1");
        _world.Reporter.OnEvent += FailAfterConnecting;

        var text = await RunAsync(UpOperation.Create());

        Assert.Single(text.Split('\n'), line => line.Contains("warning: w1 ", StringComparison.Ordinal));
        Assert.Matches("error: .*another failure", text);
    }

    [Fact]
    public async Task A_fingerprint_that_stops_the_run_is_not_also_a_warning()
    {
        SetFingerprintInSpec("cp2", null);

        var text = await RunAsync(UpOperation.Create());

        Assert.Contains("--trust-fingerprint cp2=", text, StringComparison.Ordinal);
        Assert.DoesNotContain("warning: cp2 ", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_fingerprint_reads_as_a_planned_stop()
    {
        SetFingerprintInSpec("cp2", null);

        var text = await RunAsync(UpOperation.Create());

        Assert.Matches("(?s)\nstopped: cp2 .*\nnext: nothing was sent to cp2", text);
        Assert.DoesNotMatch("error: |failed in ", text);
    }

    [Fact]
    public async Task A_new_machine_with_another_fingerprint_than_in_the_spec_stays_an_error()
    {
        SetFingerprintInSpec("cp2", NewFingerprint);

        var text = await RunAsync(UpOperation.Create());

        Assert.Matches("error: cp2.*its fingerprint differs", text);
    }

    [Theory]
    [InlineData("w1", null)]
    [InlineData("w1", "connection refused")]
    [InlineData("cp2", null)]
    public async Task A_blank_machine_that_Slipway_has_not_wiped_stays_an_error(string name, string? apiProblem)
    {
        await _world.UpAsync(Cancel);
        SetFingerprintInSpec(name, null);
        Wipe(name);
        _world.ApiProblem = apiProblem;
        _world.Desired = _world.Desired with { Scope = new HashSet<string> { name } };

        var text = await RunAsync(UpOperation.Create());

        Assert.Matches($"(?s)\nerror: {name}.*\nhint: nothing was sent to {name}", text);
    }

    [Fact]
    public async Task The_new_fingerprint_of_a_machine_that_Slipway_has_wiped_reads_as_a_planned_stop()
    {
        await _world.UpAsync(Cancel);
        Wipe("cp2");
        new ResetFile(_world.Folder).Note("cp2", _world.Time.GetUtcNow());
        _world.Desired = _world.Desired with { Scope = new HashSet<string> { "cp2" } };

        var text = await RunAsync(UpOperation.Create());

        Assert.Matches("(?s)\nstopped: cp2 .*\nnext: nothing was sent to cp2", text);
    }

    private static void FailAfterConnecting(RunEvent runEvent)
    {
        if (runEvent is PhaseFinished { Phase: PhaseIds.Connect, Outcome: not PhaseOutcome.Failed })
        {
            throw new SlipwayException(FailureReason.Unsafe, "another failure");
        }
    }

    private void Wipe(string name)
    {
        var node = _world.Nodes[name];
        node.Config = null;
        node.Fingerprint = NewFingerprint;
    }

    private void SetFingerprintInSpec(string name, string? fingerprint)
    {
        var spec = _world.Desired.Spec;
        var nodes = spec.Nodes.Select(node => node.Name == name ? node with { MaintenanceFingerprint = fingerprint } : node);
        _world.Desired = _world.Desired with { Spec = spec with { Nodes = [.. nodes] } };
        _world.Nodes[name].Spec = _world.Nodes[name].Spec with { MaintenanceFingerprint = fingerprint };
    }

    /// <summary>Runs the operation as a command does with --yes, and returns all of its output.</summary>
    private async Task<string> RunAsync(Operation operation)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = text,
            Error = text,
            Variable = _ => null,
            WorkingFolder = "/",
            Time = _world.Time,
        };
        var settings = new GlobalSettings { Yes = true, Progress = ProgressMode.Plain };
        await using var session = new ClusterSession
        {
            Desired = _world.Desired,
            Folder = _world.Folder,
            Fleet = _world,
            Clusters = _world,
            Helm = _world,
            Time = _world.Time,
            Options = _world.Options,
            Warnings = [],
            Secrets = [],
        };
        using (var output = new CliOutput(environment, settings, new Redactor()))
        {
            var context = new CommandContext(CommandTree.Build().Parse([]), settings, output, environment);
            try
            {
                var report = await session.Operations(context, _world.Reporter).RunAsync(operation, Cancel);
                ReportView.Write(output.Result, report);
            }
            catch (SlipwayException error)
            {
                FailureReport.Create(error, context, Cancel).Write(output);
            }
        }

        return text.ToString();
    }
}
