using System.Text.RegularExpressions;
using Slipway.Cli.Commands.Validators;
using Slipway.Core.Failover;
using Slipway.Core.Failures;
using Slipway.Core.Validators;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>The incidents in which two things fail, or in which Kubernetes tells something else than the clients.</summary>
internal sealed partial class PairScenario
{
    /// <summary>After so many seconds the votes are back, or a failover or a person is on the way.</summary>
    private const int SecondsToCall = 30;

    /// <summary>
    /// Every third seed has late answers. The length is no multiple of three, so that each incident is also played without.
    /// </summary>
    private static readonly (string Name, Func<PairScenario, Task> Play)[] s_doubleIncidents =
    [
        ("the last node hangs", scenario => scenario.HangLastNodeAsync()),
        ("a holder that crashes beside a dead spare", scenario => scenario.CrashWithoutSpareAsync()),
        ("a voter behind a deaf kubelet", scenario => scenario.DeafenKubeletAsync()),
        ("a person who switches first", scenario => scenario.SwitchFirstAsync()),
        ("a target that dies", scenario => scenario.LoseTargetAsync()),
        ("a standing holder that falls silent", scenario => scenario.StandAndHangAsync()),
        ("a crash on a Node that is not ready", scenario => scenario.CrashOnUnreadyNodeAsync()),
        ("a voter whose pod was deleted", scenario => scenario.DeleteLateAsync()),
        ("a term that cannot be written", scenario => scenario.RefuseTermAsync()),
        ("a target that crashes", scenario => scenario.CrashTargetAsync()),
        ("a target that stalls during a slow fence", scenario => scenario.StallDuringFenceAsync()),
        ("a standing holder behind a deaf kubelet", scenario => scenario.StandAndDeafenAsync()),
        ("a recovery beside a new daemon", scenario => scenario.RecoverBesideNewDaemonAsync()),
        ("a failed holder that is within reach again", scenario => scenario.ReturnFrozenAsync()),
    ];

    private async Task FailTwiceAsync()
    {
        var (holder, victim) = (Holder, _random.OneIn(4) ? Holder : Spare);
        var (second, hasStruck) = (_random.Pick<Action<Machine>>([LosePower, Freeze, FillDisk, HangKubelet, Mute, Crash]), false);
        Daemons.AtLine(_random.Next(1, 9), () =>
        {
            hasStruck = true;
            if (_pods.On(victim) is not null)
            {
                second(victim);
            }
        });
        _random.Pick(Failures)(holder);
        await NeedAsync("the failover meets its fault", () => hasStruck, 90);
        await PassPromptlyAsync(150);

        // No command of Slipway mends a disk or a network, shortens a replay, or reaches either of two lost machines.
        var hasHope =
            Workers.Exists(one => one is { Reach: Reach.All, Power: Power.On })
            && Workers.Exists(one =>
                !_pods.FullDisks.Contains(one) && _pods.On(one)?.Trouble is not (Trouble.Mute or Trouble.Stalled or Trouble.LongStart)
            );
        if (_pods.Voter is null && hasHope)
        {
            await FollowLastMessageAsync();
        }

        // A failover that can go on now would cut the power of a machine that boots.
        Mend();
        await PassPromptlyAsync(_pods.Voter is null ? 120 : 0);
    }

    private async Task HangLastNodeAsync()
    {
        var last = Spare;
        Daemons.AtNews(ValidatorNotificationKind.FailedOver, () => Freeze(last));
        LosePower(Holder);
        await NeedNewsAsync(ValidatorNotificationKind.FailedOver);
        await NeedTextAsync($"{last.Saved!.Hostname} does not respond: it hangs", SecondsToCall);
        await NeedSameCommandInStatusAsync();
        await FollowLastMessageAsync();
    }

    private async Task CrashWithoutSpareAsync()
    {
        LosePower(Spare);
        await PassAsync(_random.Next(1, 120));
        FillDisk(Holder);
        await NeedTextAsync("fails again and again", SecondsToCall);
        await NeedSameCommandInStatusAsync();
        await FollowLastMessageAsync();
    }

    private async Task DeafenKubeletAsync()
    {
        var voter = _pods.Voter!;
        var cause = $"cannot reach the kubelet of {voter.Node}";
        Daemons.Bans.Add("a holder that votes");
        Impair(voter.Machine, KubeletTrouble.Deaf);
        await NeedTextAsync($"main votes, but its holder cannot be asked: Kubernetes {cause}", 60);
        await NeedOutputAsync(["validator", "status"], "main votes", cause);
        await NeedOutputAsync(["plan"], "main votes", cause);
        await NeedOutputAsync(s_switch, "the identity of main votes", cause);
        if (_pods.Voter != voter)
        {
            _story.Fault("a switch has ended a voter that it could not ask");
        }
    }

    private async Task SwitchFirstAsync()
    {
        var spare = Spare.Saved!.Hostname;
        Daemons.KillLeader(TimeSpan.FromDays(1));
        LosePower(Holder);
        await PassAsync(20);
        _pods.AtPrepare = Daemons.Elect;
        await NeedWayOutAsync("a switch beside the daemon", [.. s_switch, "--switched-off", "--to", spare]);

        // With late responses, the operator may end the outage before the daemon has reported it.
        var hasReportedOutage = Daemons.News.Exists(news =>
            news.Kind is ValidatorNotificationKind.StoppedVoting or ValidatorNotificationKind.NeedsPerson
        );
        await NeedNewsAsync(hasReportedOutage ? ValidatorNotificationKind.ResumedVoting : ValidatorNotificationKind.CannotFailOver);
        ForbidNews(ValidatorNotificationKind.FailingOver);
        ForbidNews(ValidatorNotificationKind.CuttingPower);
    }

    private async Task LoseTargetAsync()
    {
        var (holder, target) = (Holder, Spare);
        Daemons.AtLine(8, () => LosePower(target));
        Freeze(holder);
        await NeedAsync("the target dies", () => Off is not null, 60);
        await NeedTextAsync($"machine {target.Saved!.Hostname} is switched off|cut the power of {target.Saved.Hostname}", SecondsToCall);
        await NeedAsync("the former holder votes", () => _pods.Voter?.Machine == holder, 60);
        if (Daemons.News.Find(news => news.Text.Contains($"no votes from {target.Saved.Hostname}", StringComparison.Ordinal)) is { } blame)
        {
            _story.Fault($"a node that never had the identity is blamed: {blame.Text}");
        }
    }

    private async Task CrashTargetAsync()
    {
        var (target, crash) = (Spare, _random.Pick<Action<Machine>>([Crash, FillDisk]));
        Daemons.AtLine(8, () => crash(target));
        Freeze(Holder);
        await NeedVotesAsync();
    }

    private async Task StallDuringFenceAsync()
    {
        await WatchAsync(_spec, Fence.Unreachable);
        var target = Spare;
        Daemons.AtNews(ValidatorNotificationKind.CuttingPower, () => Stall(target));
        Isolate(Holder);
        await NeedTextAsync("the fence command was killed", 60);
        Mend();
        await PassAsync(60);
        ForbidNews(ValidatorNotificationKind.PowerCut);
    }

    private async Task StandAndDeafenAsync()
    {
        var holder = Holder;
        Daemons.AtNews(ValidatorNotificationKind.FailingOver, () => Impair(holder, KubeletTrouble.Deaf));
        Stand(holder);
        await NeedTextAsync("may only vote to skip", 70);
        ForbidNews(ValidatorNotificationKind.ResumedVoting);
        await FollowLastMessageAsync();
    }

    private async Task RecoverBesideNewDaemonAsync()
    {
        await WatchAsync(_spec, Fence.Missing);
        Isolate(Holder);
        await NeedTextAsync("no command to cut its power", 60);
        Mend();
        KillLeader();
        await NeedNewsAsync(ValidatorNotificationKind.WellAgain);
    }

    private async Task ReturnFrozenAsync()
    {
        await WatchAsync(_spec, Fence.Fails);
        var (holder, spare) = (Holder, Spare);
        Isolate(holder);
        await NeedTextAsync("runs the fence again", 60);
        Freeze(holder);
        CutOff(holder, Reach.All);
        await NeedAsync("the spare votes", () => _pods.Voter?.Machine == spare, SecondsToCall);
    }

    private async Task StandAndHangAsync()
    {
        var holder = Holder;
        Daemons.AtNews(ValidatorNotificationKind.FailingOver, () => HangKubelet(holder));
        await FailOverAsync(Stand);
        await NeedNewsAsync(ValidatorNotificationKind.PowerCut);
        ForbidNews(ValidatorNotificationKind.CalledOff);
    }

    private async Task CrashOnUnreadyNodeAsync()
    {
        Impair(Holder, KubeletTrouble.NotReady);
        await FailOverAsync(FillDisk);
        ForbidNews(ValidatorNotificationKind.CuttingPower);
    }

    private async Task DeleteLateAsync()
    {
        await WatchAsync(_spec, Fence.Fails);
        var (holder, spare) = (Holder, Spare);
        Impair(holder, KubeletTrouble.LacksApi);
        FillDisk(holder);
        await NeedNewsAsync(ValidatorNotificationKind.NeedsPerson);
        await NeedOutputAsync(["validator", "status"], "does not end the pod", "--switched-off");
        await OrderAsync("pause");
        Strike(holder, "has room on its disk", _pods.FullDisks.Clear);
        await NeedTextAsync("was deleted, and may end at any moment", 90);
        await NeedSameCommandInStatusAsync();
        ForbidNews(ValidatorNotificationKind.ResumedVoting);
        await (_random.OneIn(2) ? FollowLastMessageAsync() : Task.CompletedTask);
        await OrderAsync("resume");
        await NeedAsync("the spare votes", () => _pods.Voter?.Machine == spare, 30);
    }

    private async Task RefuseTermAsync()
    {
        var client = _pods.Voter!;
        _pods.RefusesTerm = true;
        Freeze(client.Machine);
        await NeedTextAsync("Kubernetes refuses a new term.* First allow changes", SecondsToCall);
        await NeedOutputAsync(s_switch, "allow changes of the ConfigMap main-holder");
        if (_pods.On(client.Machine) != client)
        {
            _story.Fault("a client is ended for a term that cannot be written");
        }

        _pods.RefusesTerm = false;
        await NeedVotesAsync();
    }

    /// <summary>A person wakes up, and does exactly as the last message says.</summary>
    private async Task FollowLastMessageAsync()
    {
        if (Daemons.News.LastOrDefault() is not { Command: { } command } call)
        {
            _story.Fault("the last message has no command");
            return;
        }

        var words = command.Arguments.Split(' ');
        foreach (var machine in Workers)
        {
            var node = machine.Saved!.Hostname;
            if (words is [.., "--switched-off", "--to", var target] && target != node)
            {
                SwitchOff(machine);
            }
            else if (call.Manual == new ManualStep.PowerOn(node))
            {
                machine.Reach = Reach.All;
                Strike(machine, "is started", machine.Reboot);
                await PassAsync(120);
            }
        }

        // A person asks for the other node now, and the daemon may finish that switch.
        Daemons.Bans.Remove(VainFailover);
        await NeedWayOutAsync("the line of the daemon", words);
    }

    private async Task NeedSameCommandInStatusAsync()
    {
        var notified = Daemons.News.LastOrDefault()?.Command;
        var advised = (await ReadConditionAsync())?.Fault?.Step.Command;
        if (advised != notified)
        {
            _story.Fault($"the daemon suggests '{notified}', and the status suggests '{advised}'");
        }
    }

    private async Task<ValidatorCondition?> ReadConditionAsync()
    {
        var outcome = await ExecuteAsync(["validator", "status"]);
        return outcome.Results.OfType<ValidatorStatusCommand.Statuses>().SingleOrDefault()?.Validators[0].Condition;
    }

    private async Task NeedOutputAsync(string[] words, params string[] texts)
    {
        var output = Regex.Replace((await ExecuteAsync(words)).Output, @"\s+", " ");
        foreach (var text in texts.Where(text => !output.Contains(text, StringComparison.Ordinal)))
        {
            _story.Fault($"'{text}' is not in: {output}");
        }
    }

    private Task NeedTextAsync(string pattern, int seconds) =>
        NeedAsync($"the daemon tells '{pattern}'", () => Daemons.News.Exists(news => Regex.IsMatch(news.Text, pattern)), seconds);

    private void Impair(Machine machine, KubeletTrouble trouble) =>
        Strike(machine, $"has a kubelet in trouble: {trouble}", () => machine.Kubelet = trouble);
}
