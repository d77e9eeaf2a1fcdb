using Slipway.FaultInjection.Recovery;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>These moves are the bad days of a pair. Each begins with a holder that works and a spare that has caught up.</summary>
internal sealed partial class PairScenario
{
    private static readonly string[] s_switch = ["validator", "switch"];

    private bool IsWell => _pods.Voter is not null && Workers.TrueForAll(one => _pods.On(one) is { KeepsUp: true, Trouble: Trouble.None });

    private Machine Holder => _pods.Holders.Single();

    private Machine Spare => Workers.Except(_pods.Holders).Single();

    /// <summary>Each of these ends the holder's work for good, and says how.</summary>
    private (string Name, Action<Machine> Strike)[] HolderTroubles =>
        [("starts", StartSlowly), ("hangs", Freeze), ("crashes for good", FillDisk), ("stands", EmptyBlockstore)];

    private async Task RescueAsync()
    {
        var (name, strike) = _random.Pick(HolderTroubles);
        await ApproachLeaderSlotsAsync(_random.Next(-8, 200));
        strike(Holder);
        await PassAsync(_random.Next(0, 50));
        await NeedWayOutAsync($"pair: switch from a holder that {name}", s_switch);
        Mend();
    }

    private async Task SwitchToTroubleAsync()
    {
        var (name, trouble) = _random.Pick([("is mute", Trouble.Mute), ("stalls", Trouble.Stalled), ("takes late", Trouble.LateTake)]);
        Afflict(Spare, name, trouble);
        await PassAsync(_random.Next(1, 20));
        if (trouble == Trouble.Stalled)
        {
            // The holder votes meanwhile, so the switch may wait for this.
            _site.Clock.After(TimeSpan.FromMinutes(1), Mend);
        }

        await NeedWayOutAsync($"pair: switch to a spare that {name}", s_switch);
        await PassAsync(100);
        Mend();
    }

    private async Task LoseApiInTheGapAsync()
    {
        var away = TimeSpan.FromSeconds(_random.Next(1, 45));
        await ApproachLeaderSlotsAsync(_random.Next(60, 200));
        _pods.InTheGap = () =>
        {
            _story.Detail($"the Kubernetes API is away for {away.TotalSeconds} s");
            _site.ApiReturns = _site.Clock.Elapsed + away;
        };
        await NeedWayOutAsync("pair: switch while the API goes away", s_switch);
    }

    private async Task HurryAsync()
    {
        await ApproachLeaderSlotsAsync(_random.Next(-4, 12));
        await NeedWayOutAsync("pair: switch at the leader slots", [.. s_switch, "--skip-restart-window"]);
    }

    private async Task BlockSuccessorAsync()
    {
        var spec = _spec;
        if (_random.OneIn(2))
        {
            _story.Step("the spec gets a sidecar that fits on no node");
            _spec = spec with { SidecarCpus = PairPods.NodeCpus + 1 };
            await NeedWayOutAsync("pair: up with a pod that does not fit", ["up"]);
            _spec = spec;
            await RunAsync("up", ["up"], mayFail: false);
            return;
        }

        _story.Step("somebody deletes the Secret");
        Change(data => data with { Objects = data.Objects.RemoveAll(one => one.Id == Secret.Id) });
        string[] command = _random.OneIn(2) ? ["validator", "restart"] : ["reboot"];
        await NeedWayOutAsync("pair: restart without the Secret", [.. command, _random.Pick(Workers).Active!.Hostname]);
        Change(data => data with { Objects = data.Objects.Add(Secret) });
    }

    /// <summary>Ends a seed: after a last fault, an operator who knows nothing asks for the status and does as told.</summary>
    private async Task FollowHintsAsync()
    {
        await PassAsync(120);
        if (IsWell)
        {
            _random.Pick([.. HolderTroubles.Select(trouble => trouble.Strike), SwitchOff])(Holder);
            await PassAsync(60);
        }

        // No command frees a full disk, so somebody else does that once the switch is under way.
        _pods.AtPrepare = () => _site.Clock.After(TimeSpan.FromMinutes(1), FreeDisks);
        await new Operator(_workstation, _site, _checker, _story, _random).RecoverAsync(_spec);
        if (_story.Faults.Count == 0)
        {
            _story.Successes.Add("pair: the hints lead back to voting");
        }
    }

    private void FreeDisks()
    {
        _pods.FullDisks.Clear();
        _site.Settle();
    }

    private async Task NeedWayOutAsync(string operation, string[] words)
    {
        var began = _site.Reply.PromptTime;
        await ExecuteAsync(words);
        _invariants.JudgeWayOut(operation, _pods.Voter, _site.Reply.PromptTime - began);
    }

    /// <summary>Lets the holder make blocks, and returns so many slots before it is leader again.</summary>
    private Task ApproachLeaderSlotsAsync(int slots) =>
        PassAsync((double)((2 * Chain.LeaderEvery) - (_pods.Slot % Chain.LeaderEvery) - slots) / Chain.SlotsPerSecond);

    private void StartSlowly(Machine machine)
    {
        Crash(machine);
        Afflict(machine, "replays a long ledger", Trouble.LongStart);
    }

    private void Freeze(Machine machine) => Afflict(machine, "hangs", Trouble.Frozen);

    private void FillDisk(Machine machine)
    {
        Strike(machine, "has a full disk", () => _pods.FullDisks.Add(machine));
        Crash(machine);
    }

    private void EmptyBlockstore(Machine machine)
    {
        Crash(machine);
        Strike(machine, "has lost its blockstore", () => _pods.LoseBlocks(machine));
    }

    private void SwitchOff(Machine machine) => Strike(machine, "is switched off", machine.SwitchOff);

    private void Afflict(Machine machine, string what, Trouble trouble) =>
        Strike(machine, $"has a validator that {what}", () => _pods.On(machine)!.Trouble = trouble);

    /// <summary>A client that Slipway has left alive goes on where it was, with the identity that it had.</summary>
    private void Mend()
    {
        _story.Step("all troubles pass");
        _pods.FullDisks.Clear();
        Workers.ForEach(machine => (machine.Reach, machine.Kubelet) = (Reach.All, KubeletTrouble.None));
        foreach (var client in Workers.Select(_pods.On).OfType<PairClient>())
        {
            client.Trouble = Trouble.None;
        }

        _site.Settle();
    }
}
