using Slipway.Core.Failover;
using Slipway.Core.Running;
using Slipway.Core.Validators;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>
/// These moves are the incidents of a pair with 'failover: on'. The daemon must bring the votes back, keep out, or call a person with a
/// line
/// that works. Each incident begins with a holder that works and a spare that has caught up.
/// </summary>
internal sealed partial class PairScenario
{
    private const int IncidentsPerSeed = 5;

    /// <summary>The longest failover writes so many lines into its journal.</summary>
    private const int MostLines = 14;

    /// <summary>At this line of its journal a switch has prepared the spare, and the holder still votes.</summary>
    private const int PreparedLine = 3;

    private const string VainFailover = "a failover that did not help";

    private static readonly (string Name, Func<PairScenario, Task> Play)[] s_incidents =
    [
        ("a killed holder", scenario => scenario.FailOverAsync(scenario.StartSlowly)),
        ("a holder that crashes for good", scenario => scenario.FailOverAsync(scenario.FillDisk)),
        ("a frozen holder", scenario => scenario.FailOverAsync(scenario.Freeze)),
        ("a standing holder", scenario => scenario.FailOverAsync(scenario.Stand)),
        ("a holder that cannot send", scenario => scenario.FailOverAsync(scenario.Mute)),
        ("a holder that cannot receive", scenario => scenario.FailOverAsync(scenario.Stall)),
        ("a machine without power", scenario => scenario.FailOverAsync(scenario.LosePower)),
        ("a machine without network", scenario => scenario.FailOverAsync(scenario.Isolate)),
        ("a slow fence", scenario => scenario.FenceSlowlyAsync()),
        ("no fence", scenario => scenario.FailToFenceAsync(Fence.Missing)),
        ("a fence that fails", scenario => scenario.FailToFenceAsync(Fence.Fails)),
        ("a fence that answers late", scenario => scenario.FailToFenceAsync(Fence.Late)),
        ("a mute holder that only Talos reaches", scenario => scenario.LoseKubeletAsync()),
        ("a holder that votes out of sight", scenario => scenario.LoseSightAsync()),
        ("a spare that fails", scenario => scenario.LoseSpareAsync()),
        ("a holder that recovers", scenario => scenario.RecoverAsync()),
        ("a holder that recovers while the fence hangs", scenario => scenario.OutrunFenceAsync()),
        ("the API away", scenario => scenario.InterruptAsync(scenario.LoseApi)),
        ("a killed leader", scenario => scenario.InterruptAsync(scenario.KillLeader)),
        ("a killed leader with a follower", scenario => scenario.PromoteFollowerAsync()),
        ("an operator at the same moment", scenario => scenario.RaceAsync()),
        ("a switch that was killed", scenario => scenario.AbandonSwitchAsync()),
        ("a chain that stands", scenario => scenario.HaltChainAsync()),
        ("an account that is not admitted", scenario => scenario.LoseAdmissionAsync()),
        ("stop and start", scenario => scenario.StopAsync(empties: false)),
        ("stop, empty and start", scenario => scenario.StopAsync(empties: true)),
        ("a pause", scenario => scenario.PauseAsync()),
        ("a daemon that only reports", scenario => scenario.ReportAsync()),
        ("a failover that does not help", scenario => scenario.FailInVainAsync(killsLeader: false)),
        ("a failover that does not help, and a new leader", scenario => scenario.FailInVainAsync(killsLeader: true)),
        ("a failover that does not help, after a killed switch", scenario => scenario.FailInVainAfterKillAsync()),
        ("a holder that is lost while a killed switch is closed", scenario => scenario.LoseHolderAfterKillAsync()),
    ];

    public static IEnumerable<string> Incidents =>
        s_incidents.Concat(s_doubleIncidents).Concat(s_lastIncidents).Select(incident => $"incident: {incident.Name}");

    private FailoverDaemons Daemons => field ??= new(_workstation, _site, _story);

    private Action<Machine>[] Failures => [StartSlowly, FillDisk, Freeze, Stand, Mute, Stall, LosePower, Isolate];

    /// <summary>
    /// The seed chooses one incident of each list, so that a row of seeds plays them all. Random numbers choose the others.
    /// </summary>
    public async Task<ScenarioLog> PlayUnattendedAsync(int seed)
    {
        _spec = _spec with { Failover = "on" };
        await SetUpAsync();
        for (var incident = 0; incident <= IncidentsPerSeed && _story.Faults.Count == 0; incident++)
        {
            var (name, play) = incident switch
            {
                0 => s_incidents[Math.Abs(seed % s_incidents.Length)],
                IncidentsPerSeed - 2 => ("a second fault during a failover", scenario => scenario.FailTwiceAsync()),

                IncidentsPerSeed - 1 => s_doubleIncidents[Math.Abs(seed % s_doubleIncidents.Length)],
                IncidentsPerSeed => s_lastIncidents[Math.Abs(seed % s_lastIncidents.Length)],
                _ => _random.Pick(s_incidents),
            };
            _story.Step($"incident: {name}");
            await WatchAsync(_spec, Fence.Works);
            await play(this);
            await CleanUpAsync();
            if (_story.Faults.Count == 0)
            {
                _story.Successes.Add($"incident: {name}");
            }
        }

        Daemons.KillAll();
        await PassAsync(60);
        return _story;
    }

    private async Task FailOverAsync(Action<Machine> strike, int seconds = 60)
    {
        var spare = Spare;
        strike(Holder);
        await NeedAsync("the spare votes", () => _pods.Voter?.Machine == spare, seconds);
        await NeedNewsAsync(ValidatorNotificationKind.FailedOver);
        ForbidNews(ValidatorNotificationKind.NeedsPerson);
    }

    private async Task FenceSlowlyAsync()
    {
        await WatchAsync(_spec, Fence.Slow);
        await FailOverAsync(Isolate, seconds: 85);
    }

    private async Task FailToFenceAsync(Fence fence)
    {
        await WatchAsync(_spec, fence);
        var holder = Holder;
        _random.Pick<Action<Machine>>([LosePower, Isolate])(holder);
        await NeedPersonAsync(ValidatorNotificationKind.NeedsPerson);

        // A fence that is still on its way would hit the next incident.
        await PassAsync(fence == Fence.Late ? 45 : 0);
    }

    private Task LoseKubeletAsync()
    {
        CutOff(Holder, Reach.TalosOnly);
        return FailOverAsync(Mute);
    }

    private Task LoseSightAsync()
    {
        _random.Pick<Action>([LoseApi, () => CutOff(Holder, Reach.TalosOnly), () => CutOff(Holder, Reach.None)])();
        return KeepOutAsync("a holder that votes");
    }

    private async Task LoseSpareAsync()
    {
        var spare = Spare;
        _random.Pick(Failures)(spare);
        await KeepOutAsync("a holder that votes");

        // Nothing shows that a spare could not send votes.
        await (_pods.On(spare)?.Trouble == Trouble.Mute ? Task.CompletedTask : NeedNewsAsync(ValidatorNotificationKind.CannotFailOver));
    }

    /// <summary>The holder recovers at the latest while the spare is prepared, which is before the daemon's last look at it.</summary>
    private async Task RecoverAsync()
    {
        _random.Pick<Action<Machine>>([Freeze, Stand, Mute, Stall, Isolate])(Holder);
        Daemons.AtLine(_random.Next(1, 3), Mend);
        await NeedNewsAsync(ValidatorNotificationKind.CalledOff);
    }

    private async Task OutrunFenceAsync()
    {
        await WatchAsync(_spec, Fence.Unreachable);
        Isolate(Holder);
        await NeedNewsAsync(ValidatorNotificationKind.FailingOver);
        await PassAsync(8);
        Mend();
        await NeedNewsAsync(ValidatorNotificationKind.CalledOff);
    }

    private Task InterruptAsync(Action interruption)
    {
        Daemons.AtLine(_random.Next(MostLines) + 1, interruption);
        _random.Pick(Failures)(Holder);
        return NeedVotesAsync();
    }

    private async Task PromoteFollowerAsync()
    {
        Daemons.Add();
        await PassAsync(5);
        await InterruptAsync(KillLeader);
    }

    private async Task RaceAsync()
    {
        string[] target = _random.OneIn(2) ? [] : ["--to", _random.Pick(Workers).Active!.Hostname];
        _random.Pick<Action<Machine>>([Crash, StartSlowly, Freeze, Stand, Mute, _ => { }])(Holder);
        await PassAsync(_random.Next(0, 16));
        await ExecuteAsync([.. s_switch, .. target]);
        await NeedVotesAsync();
    }

    private async Task AbandonSwitchAsync()
    {
        await ExecuteAsync(s_switch, killedAt: _random.Next(PreparedLine, 7));
        await NeedVotesAsync();
    }

    private async Task HaltChainAsync()
    {
        Workers.ForEach(Stall);
        Daemons.Bans.Add("a chain that stands");
        var began = _site.Clock.Elapsed;
        await NeedNewsAsync(ValidatorNotificationKind.StoppedVoting);
        var notified = Daemons.News.LastOrDefault()?.Command;
        var advised = (await ReadConditionAsync())?.Fault?.Step.Command;
        if (_site.Clock.Elapsed - began < ChainHalt.MinDuration && advised != notified)
        {
            _story.Fault("the daemon and the status disagree about a short halt");
        }

        await NeedTextAsync("docs/how-to/join-a-cluster-restart.md", 80);
        await NeedOutputAsync(["validator", "status"], "docs/how-to/join-a-cluster-restart.md");

        // The chain goes on with a much later slot, and the first vote takes a moment.
        Mend();
        Mute(Holder);
        await PassAsync(3);
    }

    private async Task LoseAdmissionAsync()
    {
        _pods.IsAdmitted = false;
        Mute(Holder);
        await KeepOutAsync("an account that is not admitted");
        await NeedNewsAsync(ValidatorNotificationKind.StoppedVoting);
        _pods.IsAdmitted = true;
        await PassAsync(3);
    }

    private async Task StopAsync(bool empties)
    {
        var (holder, spare) = (Holder.Active!.Hostname, Spare.Active!.Hostname);
        await OrderAsync("validator", "stop", "main");
        await KeepOutAsync("a stop");
        await NeedOutputAsync(["validator", "status"], "slipway validator start main");
        var emptied = empties ? _random.Pick([holder, spare, "main"]) : null;
        if (emptied is not null)
        {
            await OrderAsync("validator", "empty", emptied);
        }

        if (_random.OneIn(2))
        {
            await OrderAsync("validator", "start", spare);
            await KeepOutAsync("a stop");
        }

        // A spare that is ready first may take over from a holder that is still starting.
        Daemons.Bans.Clear();
        await OrderAsync("validator", "start", "main");
        await NeedVotesAsync();
        ForbidNews(ValidatorNotificationKind.NeedsPerson);
        if (emptied is "main" || emptied == holder)
        {
            ForbidNews(ValidatorNotificationKind.FailingOver);
        }
    }

    private async Task PauseAsync()
    {
        await OrderAsync("pause");
        await LeaveToPersonAsync("a pause", ValidatorNotificationKind.NeedsPerson);
        await OrderAsync("resume");
    }

    private async Task ReportAsync()
    {
        await WatchAsync(_spec with { Failover = "report" }, Fence.Works);
        await LeaveToPersonAsync("'failover: report'", ValidatorNotificationKind.WouldFailOver);
    }

    private Task LeaveToPersonAsync(string ban, ValidatorNotificationKind kind)
    {
        var holder = Holder;
        Daemons.Bans.Add(ban);
        _random.Pick(Failures)(holder);
        return NeedPersonAsync(kind);
    }

    private async Task FailInVainAsync(bool killsLeader)
    {
        var (holder, spare) = (Holder, Spare);
        Mute(spare);
        _random.Pick<Action<Machine>>([Freeze, Stand, LosePower])(holder);
        await NeedAsync("the spare gets the identity", () => _pods.Holders.Contains(spare), 60);
        await PassAsync(_random.Next(10, 40));
        if (killsLeader)
        {
            KillLeader();
        }

        await KeepOutAsync(VainFailover);
        await NeedPersonAsync(ValidatorNotificationKind.NeedsPerson);
    }

    private async Task FailInVainAfterKillAsync()
    {
        await ExecuteAsync(s_switch, killedAt: PreparedLine);
        await PassAsync(60);
        await FailInVainAsync(killsLeader: true);
    }

    /// <summary>A new daemon finds the open entry at its second look, waits out the lock, and then asks the holder for a vote.</summary>
    private async Task LoseHolderAfterKillAsync()
    {
        await ExecuteAsync(s_switch, killedAt: PreparedLine);
        Daemons.KillLeader(TimeSpan.Zero);
        await PassAsync(3 + IdentityLock.Duration.TotalSeconds);
        await FailOverAsync(_random.Pick<Action<Machine>>([LosePower, Freeze]));
    }

    private async Task WatchAsync(EditableSpec spec, Fence fence)
    {
        Daemons.Run(spec, fence);
        await PassAsync(10 + (_random.NextDouble() * 20));
        Daemons.News.Clear();
    }

    private async Task CleanUpAsync()
    {
        await PassAsync(1);
        Daemons.AtLine(0, null);
        Mend();
        Workers.FindAll(machine => machine.Power == Power.Off).ForEach(machine => machine.Reboot());
        await NeedAsync("both nodes are well", () => IsWell && _site.Clock.Elapsed >= _site.ApiReturns, 180);
        await PassPromptlyAsync(30);
        Daemons.Bans.Clear();
        if (Daemons.News is [.., { Kind: ValidatorNotificationKind.Mended }])
        {
            // A new leader may have closed its predecessor's failover only just now.
            await NeedAsync(
                "the daemon reports the state after its repair",
                () => Daemons.News[^1].Kind != ValidatorNotificationKind.Mended,
                10
            );
        }

        if (
            Daemons.News is [.., var last]
            && last is not { Kind: ValidatorNotificationKind.ResumedVoting or ValidatorNotificationKind.WellAgain, Command: null }
            && Daemons.AreRunning
        )
        {
            _story.Fault($"the validator is well, and the last message is: {last.Text}");
        }
    }

    private async Task PassPromptlyAsync(int seconds)
    {
        var end = _site.Reply.PromptTime + TimeSpan.FromSeconds(seconds);
        while (_site.Reply.PromptTime < end)
        {
            await PassAsync(5);
        }
    }

    private async Task NeedPersonAsync(ValidatorNotificationKind kind)
    {
        await NeedNewsAsync(kind);
        await PassAsync(_random.Next(0, 90));
        if (_pods.Voter is not null)
        {
            _story.Fault("the identity has moved without the person");
        }

        await FollowLastMessageAsync();
    }

    private Task KeepOutAsync(string ban)
    {
        Daemons.Bans.Add(ban);
        return PassAsync(70);
    }

    private Task NeedVotesAsync() => NeedAsync("a holder votes", () => _pods.Voter is not null, 150);

    private Task NeedNewsAsync(ValidatorNotificationKind kind) =>
        NeedAsync($"the daemon tells {kind}", () => Daemons.News.Exists(news => news.Kind == kind), 90);

    private void ForbidNews(ValidatorNotificationKind kind) =>
        Daemons.News.FindAll(news => news.Kind == kind).ForEach(news => _story.Fault($"a false alarm: {news.Text}"));

    private async Task NeedAsync(string goal, Func<bool> isReached, int seconds)
    {
        var limit = _site.Reply.PromptTime + TimeSpan.FromSeconds(seconds);
        for (var waited = 1; _site.Reply.PromptTime < limit; waited++)
        {
            await PassAsync(1);
            if (isReached())
            {
                _story.Detail($"after {waited} s {goal}");
                return;
            }
        }

        _story.Fault($"not within {seconds} s: {goal}");
    }

    private Task<Outcome> OrderAsync(params string[] words) => RunAsync(words[0], words, mayFail: false, leavesHolder: false);

    private void KillLeader() => Daemons.KillLeader(TimeSpan.FromSeconds(_random.Next(0, 16)));

    private void LoseApi()
    {
        var seconds = _random.Next(1, 60);
        _story.Step($"the Kubernetes API is away for {seconds} s");
        _site.ApiReturns = _site.Clock.Elapsed + TimeSpan.FromSeconds(seconds);
    }

    private void Stand(Machine machine) => Afflict(machine, "stands, and votes to skip", Trouble.Stands);

    private void Mute(Machine machine) => Afflict(machine, "cannot send to Solana", Trouble.Mute);

    private void Stall(Machine machine) => Afflict(machine, "gets nothing from Solana", Trouble.Stalled);

    private void CutOff(Machine machine, Reach reach) => Strike(machine, $"is cut off (reach: {reach})", () => machine.Reach = reach);

    private void LosePower(Machine machine)
    {
        machine.Reach = Reach.None;
        SwitchOff(machine);
    }

    private void Isolate(Machine machine)
    {
        CutOff(machine, Reach.None);
        Stall(machine);
    }
}
