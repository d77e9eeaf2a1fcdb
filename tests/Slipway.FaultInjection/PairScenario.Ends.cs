using Slipway.Core.Failover;
using Slipway.Core.Failures;
using Slipway.Core.Policies;
using Slipway.Core.Validators;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>The incidents in which a holder is hard to end, comes back after its end, or has no obvious successor.</summary>
internal sealed partial class PairScenario
{
    private static readonly (string Name, Func<PairScenario, Task> Play)[] s_lastIncidents =
    [
        ("a kubelet that hangs with its client", scenario => scenario.FailOverAsync(scenario.HangKubelet)),
        ("a holder that recovers where there is no fence", scenario => scenario.GiveUpAsync(Fence.Missing)),
        ("a holder that recovers after the fence has failed", scenario => scenario.GiveUpAsync(Fence.Fails)),
        ("a lost term, and the daemon", scenario => scenario.LoseTermAsync(null)),
        ("a lost term, and up", scenario => scenario.LoseTermAsync(["up"])),
        ("two holders, and the daemon", scenario => scenario.DoubleAsync(_ => scenario.RepairByDaemonAsync())),
        ("two holders, and up", scenario => scenario.DoubleAsync(_ => scenario.OrderAsync("up"))),
        ("two holders, and a switch", scenario => scenario.DoubleAsync(scenario.RepairBySwitchAsync)),
        ("a frozen holder beside a spare that cannot vote", scenario => scenario.RescueWithoutSpareAsync()),
        ("an emptied holder that starts slowly", scenario => scenario.StartEmptiedAsync()),
    ];

    private Manifest? Term
    {
        get => _site.Serving!.Data.Objects.Find(one => one.Id.Name == "main-holder");
        set => Change(data => data with { Objects = data.Objects.Remove(Term!).AddRange(value is null ? [] : [value]) });
    }

    private void HangKubelet(Machine machine)
    {
        machine.LooksReadyUntil = _site.Clock.Elapsed + TimeSpan.FromSeconds(50);
        CutOff(machine, Reach.TalosOnly);
        Freeze(machine);
    }

    private async Task GiveUpAsync(Fence fence)
    {
        await WatchAsync(_spec, fence);
        var (client, term) = (_pods.Voter!, Term);
        HangKubelet(client.Machine);
        await NeedNewsAsync(ValidatorNotificationKind.NeedsPerson);
        Mend();
        await PassAsync(30);
        if (_pods.Voter != client || Term != term)
        {
            _story.Fault("a failover that was given up has ended or revoked a holder that votes again");
        }
    }

    /// <param name="words">Null leaves it to the daemon.</param>
    private async Task LoseTermAsync(string[]? words)
    {
        await BringBackFormerHolderAsync(null);
        await PassAsync(90);
        if (_random.OneIn(2))
        {
            Crash(_pods.Holders.First());
        }

        await (words is null ? WatchAsync(_spec, Fence.Works) : OrderAsync(words));
        await NeedAsync("the term is back", () => Term is not null, 30);
    }

    /// <param name="repair">Receives the command that the status suggests.</param>
    private async Task DoubleAsync(Func<AdvisedCommand, Task> repair)
    {
        var former = Holder;
        var rightful = Spare;
        await BringBackFormerHolderAsync(Term);
        _pods.Usurper = former;
        await NeedAsync("it starts with the identity", () => _pods.Holders.Contains(former), 180);
        await PassAsync(_random.OneIn(2) ? 0 : _random.Next(0, 180));
        if (await ReadConditionAsync() is not { State: VotingState.RunningTwice, Fault.Step.Command: { } advised })
        {
            _story.Fault("the status does not tell of two holders");
            return;
        }

        // The clients restart each other in turns, so the repair may meet either of them at any stage of its start.
        await PassAsync(_random.Next(0, 30));
        _pods.RightfulHolder = rightful;
        await repair(advised);
        _pods.RightfulHolder = null;
        _pods.Usurper = null;
        Crash(former);
        await NeedVotesAsync();
    }

    private Task RepairByDaemonAsync()
    {
        Daemons.Run(_spec, Fence.Works);
        return NeedNewsAsync(ValidatorNotificationKind.Mended);
    }

    private async Task RepairBySwitchAsync(AdvisedCommand advised)
    {
        var rightful = _pods.RightfulHolder!;
        if (_random.OneIn(4))
        {
            Strike(rightful, "lacks a block that its identity made", () => _pods.LoseBlocks(rightful));
        }

        await OrderAsync(_random.OneIn(4) ? s_switch : advised.Arguments.Split(' '));
        if (_pods.Voter?.Machine != rightful)
        {
            _story.Fault("the rightful holder does not vote after the repair");
        }
    }

    /// <summary>The holder loses its power and is replaced. While no daemon runs, the term changes, and that machine boots.</summary>
    private async Task BringBackFormerHolderAsync(Manifest? term)
    {
        await FailOverAsync(LosePower);
        await NeedNewsAsync(ValidatorNotificationKind.ResumedVoting);
        Daemons.KillAll();
        await PassAsync(70);
        _story.Step(term is null ? "somebody deletes the term" : "the term goes back");
        Term = term;
        Mend();
        Off?.Reboot();
    }

    private async Task RescueWithoutSpareAsync()
    {
        Daemons.KillAll();
        Daemons.News.Clear();
        _random.Pick<Action<Machine>>([LosePower, Stall, FillDisk, StartSlowly])(Spare);
        Freeze(Holder);
        await PassAsync(10);
        await NeedWayOutAsync("a switch beside a spare that cannot vote", Off is null ? s_switch : [.. s_switch, "--switched-off"]);
    }

    private async Task StartEmptiedAsync()
    {
        var holder = Holder;
        Daemons.KillAll();
        Daemons.News.Clear();
        await OrderAsync("validator", "stop", "main");
        await OrderAsync("validator", "empty", holder.Active!.Hostname);
        _pods.SlowStarter = holder;
        await NeedWayOutAsync("a start after 'empty'", ["validator", "start", "main", "--skip-catch-up"]);
        _pods.SlowStarter = null;
    }
}
