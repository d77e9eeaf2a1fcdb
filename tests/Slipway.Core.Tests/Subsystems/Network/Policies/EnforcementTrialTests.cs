using System.Text.Json.Nodes;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Ports;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Network.Policies;

/// <summary>A node has to answer for 10 seconds with enforced policies, which a timer on it ends after a minute.</summary>
public sealed class EnforcementTrialTests : RunTestBase
{
    /// <summary>When the node began to enforce the policies; null while it is in audit mode.</summary>
    private TimeSpan? _began;

    [Theory]
    [InlineData(0, 11)]
    [InlineData(6, 18)]
    [InlineData(15, 30)]
    public async Task A_node_that_goes_on_answering_passes_also_when_it_is_slow(int secondsLate, int askedUntil)
    {
        var lastAsked = 0.0;

        await TryAsync(asked =>
        {
            lastAsked = asked;
            return secondsLate;
        });

        Assert.Equal(askedUntil, (int)lastAsked);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    public Task An_answer_that_gets_through_only_after_the_trial_does_not_count(int cutOffAt) =>
        AssertTooSlowAsync(asked => asked < cutOffAt ? 0 : 61 - asked);

    [Fact]
    public Task A_node_that_is_too_slow_for_the_trial_is_not_called_unreachable() => AssertTooSlowAsync(_ => 25);

    [Fact]
    public async Task A_run_that_is_cancelled_during_the_trial_returns_the_node_to_audit_mode()
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => TryAsync(_ => 0, cancelsAt: 3));

        Assert.Null(_began);
    }

    [Fact]
    public async Task An_emergency_switch_that_came_after_the_start_of_the_run_stops_it()
    {
        await UpAsync();
        await SwitchAsync();
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var trial = EnforcementTrial.For(Fake.Context(journal));
        await trial.RunAsync([], Cancel);

        await SwitchAsync();

        var error = await Assert.ThrowsAsync<SlipwayException>(() => trial.RunAsync([], Cancel));
        Assert.Contains("'slipway policy audit' was run meanwhile", error.Message, StringComparison.Ordinal);

        async Task SwitchAsync()
        {
            await Task.Delay(TimeSpan.FromSeconds(5), Fake.Time, Cancel);
            await new AuditSwitch(Fake.Operations(), edit: null).RunAsync(Cancel);
            await Task.Delay(TimeSpan.FromSeconds(5), Fake.Time, Cancel);
        }
    }

    private async Task AssertTooSlowAsync(Func<double, double> delay)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() => TryAsync(delay));

        Assert.Equal((FailureReason.Unsafe, "less than 10 s of responses in a trial of 60 s"), (error.Reason, error.Found));
        Assert.EndsWith("because the node responded too slowly with them", error.Message, StringComparison.Ordinal);
        Assert.EndsWith("run the same command again", error.Hint, StringComparison.Ordinal);
    }

    /// <param name="delay">The seconds that a look at the node's Talos API takes, by the second of the trial in which it begins.</param>
    /// <param name="cancelsAt">The second of the trial from which the run is cancelled.</param>
    private async Task TryAsync(Func<double, double> delay, double cancelsAt = double.MaxValue)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        await UpAsync();
        Fake.Desired.Policies[0].Content["spec"]!["nodeSelector"] = new JsonObject();
        var desired = Fake.Desired with { Spec = Fake.Desired.Spec with { Nodes = [Fake.Nodes["w1"].Spec] } };
        var pods = Stub.Create<IPods>(
            (method, args) =>
                args.OfType<IReadOnlyList<string>>().FirstOrDefault() is { } command
                    ? AnswerAsync(command, args.OfType<CancellationToken>().Single())
                    : method.Invoke(Fake, args)
        );
        var node = Stub.Create<ITalosNode>((method, _) => method.Name == nameof(ITalosNode.ObserveAsync) ? ObserveAsync() : null);
        var fleet = Stub.Create<ITalosFleet>(() => node);
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = Fake.Context(journal);

        await new EnforcementTrial(fleet, new AgentPods(pods, run.Facts), desired, run.Effects, run.Log, run.Clock, () => false).RunAsync(
            cancellation.Token
        );

        Task<CommandResult> AnswerAsync(IReadOnlyList<string> command, CancellationToken token)
        {
            token.ThrowIfCancellationRequested();
            _began = command switch
            {
                ["bash", ..] => Fake.Time.Elapsed,
                [.., "PolicyAuditMode=Enabled"] => null,
                _ => _began,
            };
            var mode = Fake.Time.Elapsed - _began < TimeSpan.FromMinutes(1) ? "ingress" : "audit-ingress";
            return Task.FromResult(new CommandResult(0, EndpointText.Host(mode, 2, 2), ""));
        }

        async Task<NodeObservation> ObserveAsync()
        {
            var second = (Fake.Time.Elapsed - _began!.Value).TotalSeconds;
            if (second >= cancelsAt)
            {
                await cancellation.CancelAsync();
            }

            await Task.Delay(TimeSpan.FromSeconds(delay(second)), Fake.Time, cancellation.Token);
            return await Fake.Nodes["w1"].ObserveAsync(ObservationDepth.Full, Cancel);
        }
    }
}
