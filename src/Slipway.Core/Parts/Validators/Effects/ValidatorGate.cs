using System.Globalization;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Holds a node back from going down until its validator has no leader slots for some time, as its RPC reports. A wrong answer costs
/// at most the time that the run waits, or the slots that were to be saved.
/// </summary>
internal sealed class ValidatorGate(AgentPods agents, CiliumFacts facts, DesiredState desired, IFacts latest, RunLog log, RunClock clock)
{
    public static ValidatorGate For(RunContext run) =>
        new(AgentPods.For(run), CiliumFacts.For(run), run.Wanted, run.Facts, run.Log, run.Clock);

    private RestartWindowOptions Options => clock.Options.Drain.RestartWindow;

    /// <summary>Returns when the validator may be stopped, and at once where none runs.</summary>
    /// <exception cref="SlipwayException">TimedOut: it was never idle for long enough. Unsafe: it runs and does not answer.</exception>
    public async Task WaitAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (Options.Skip || !node.Client.Votes() || !await MayRunAsync(node, cancellationToken))
        {
            return;
        }

        var (started, answered, backoff) = (clock.Time.GetTimestamp(), clock.Time.GetTimestamp(), clock.StartBackoff());
        while (await AskAsync(node, cancellationToken) is { } problem)
        {
            if (!problem.IsSilent)
            {
                answered = clock.Time.GetTimestamp();
            }

            if (clock.Time.GetElapsedTime(answered) >= Options.SilenceTimeout)
            {
                throw Refuse(node, FailureReason.Unsafe, "its validator does not say when it is leader", problem.Reason);
            }

            if (clock.Time.GetElapsedTime(started) >= Options.Timeout)
            {
                throw Refuse(
                    node,
                    FailureReason.TimedOut,
                    $"its validator was not idle for {Options.MinIdleTime.TotalMinutes:0.#} min within {Options.Timeout.TotalHours:0.#} h",
                    problem.Reason
                );
            }

            log.Report(node, "waiting until its validator can restart", problem.Reason);
            await backoff.WaitAsync(cancellationToken);
        }
    }

    /// <summary>False where no pod can run yet: on a machine that this run installed, and before there is a cluster with Cilium.</summary>
    private async Task<bool> MayRunAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (latest.Blank.Contains(node.Name) || EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == false)
        {
            return false;
        }

        if (!latest.Cluster.ApiReady || latest.Cluster.Release is not null)
        {
            return true;
        }

        try
        {
            await facts.ObserveReleaseAsync(cancellationToken);
            return latest.Cluster.Release is not null;
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
        {
            return true;
        }
    }

    /// <returns>Null when the node may go down.</returns>
    private async Task<Problem?> AskAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var (_, agent) = (await agents.FindAsync([node], cancellationToken))[0];
        var rpc = new ValidatorRpc(agent, desired.Spec.Policies.Rpc.First);
        var identity = await rpc.AskAsync("getIdentity", "[]", ValidatorAnswers.Identity, cancellationToken);
        if (identity.Value is not { } key)
        {
            return await RunsAsync(rpc, cancellationToken) ? Silent(identity) : null;
        }

        var health = await rpc.AskAsync("getHealth", "[]", ValidatorAnswers.Health, cancellationToken);
        if (health.Value != "ok")
        {
            return health.Value is null ? Silent(health) : new Problem($"it is not healthy: {health.Value}");
        }

        var epoch = await rpc.AskAsync("getEpochInfo", """[{"commitment":"processed"}]""", ValidatorAnswers.Epoch, cancellationToken);
        if (epoch.Value is not { } now)
        {
            return Silent(epoch);
        }

        // Without a slot it answers for the last final one, which lies in the former epoch for some seconds after a new one begins.
        var schedule = await rpc.AskAsync(
            "getLeaderSchedule",
            string.Create(CultureInfo.InvariantCulture, $$"""[{{now.First}},{"identity":"{{key}}"}]"""),
            body => ValidatorAnswers.LeaderSlots(body, key),
            cancellationToken
        );
        if (schedule.Value is null)
        {
            return Silent(schedule);
        }

        if (RestartWindow.Problem(now, schedule.Value, Options.MinIdleTime) is { } busy)
        {
            return new Problem(busy);
        }

        var stake = await rpc.AskAsync("getVoteAccounts", "[]", ValidatorAnswers.Stake, cancellationToken);
        return stake.Value is null ? Silent(stake)
            : RestartWindow.Problem(stake.Value, Options.MaxDelinquentStake) is { } delinquent ? new Problem(delinquent)
            : null;
    }

    /// <summary>A validator that starts or hangs has its sockets, and no RPC. Where nobody can tell, one may run.</summary>
    private async Task<bool> RunsAsync(ValidatorRpc rpc, CancellationToken cancellationToken)
    {
        var ports = desired.Spec.Policies.Gossip;
        var sockets = await rpc.AskSocketsAsync(cancellationToken);
        return sockets.Value is null || ValidatorAnswers.HasSocket(sockets.Value, ports.First, ports.Last);
    }

    private static Problem Silent<T>(Answer<T> answer)
        where T : class => new($"its RPC does not answer: {answer.Problem}", IsSilent: true);

    private static SlipwayException Refuse(NodeSpec node, FailureReason reason, string what, string found) =>
        new(reason, $"{node.Name} ({node.Address}) was not taken down: {what}")
        {
            Node = node.Name,
            Expected = "a validator that can restart without missing its leader slots",
            Found = found,
            Hint =
                "the node was not changed; run the same command again later, or with a smaller --min-idle-time; "
                + "--skip-restart-window takes the validator down at once, and it misses the blocks that it should produce",
        };

    private sealed record Problem(string Reason, bool IsSilent = false);
}
