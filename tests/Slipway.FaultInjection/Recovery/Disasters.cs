using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection.Recovery;

/// <summary>The last faults of a seed, which the <see cref="Operator"/> recovers from together with all that the seed left.</summary>
internal sealed class Disasters(Workstation workstation, Site site, InvariantChecker checker, ScenarioLog story, Random random)
{
    private readonly MachineFaults _mishaps = new(site, checker, story, random);

    /// <summary>Takes the backups that an operator has: an etcd snapshot, and a copy of the state directory.</summary>
    public async Task BackUpAsync(EditableSpec spec)
    {
        await RunAsync(spec, "etcd", "snapshot", Operator.Snapshot, "--force");
        workstation.BackUpState();
    }

    public async Task StrikeAndRecoverAsync(EditableSpec spec)
    {
        if (story.Faults.Count > 0)
        {
            return;
        }

        var running = spec.Nodes.Select(node => site.Owning(node.Install)!).Where(machine => machine.Runs).ToList();
        var canSplit = running.Count == spec.Nodes.Count && site.Serving is { Members.Count: 3 };
        if (canSplit && random.OneIn(5))
        {
            await ReturnOldMembersAsync(spec);
        }
        else
        {
            StrikeMachines(spec, running);
        }

        await site.Clock.PassAsync(TimeSpan.FromMinutes(1));
        // Only the state directory records a restore, so without it an overwritten restore cannot be detected.
        if (!site.WasRestoreOverwritten)
        {
            StrikeFiles();
        }

        await new Operator(workstation, site, checker, story, random).RecoverAsync(spec);
    }

    private void StrikeMachines(EditableSpec spec, List<Machine> running)
    {
        var withData = running.FindAll(machine => machine.Disks.Exists(disk => disk.Volume is not null));
        random.Draw<Action>(
            (3, () => story.Step("no further machine fails")),
            (3, () => _mishaps.Lose(site.At(spec.Endpoint))),
            (3, () => LoseTwo(running)),
            (withData.Count > 0 ? 2 : 0, () => SwapDataDisk(random.Pick(withData))),
            (1, ResetAll)
        )();
    }

    private void LoseTwo(List<Machine> running)
    {
        story.Step("two nodes are lost at once");
        var order = running.ToArray();
        random.Shuffle(order);
        foreach (var machine in order.Take(2))
        {
            _mishaps.Lose(machine);
        }
    }

    private void SwapDataDisk(Machine machine)
    {
        story.Step($"the data disk of {machine} is swapped for a blank one");
        checker.Excuse(machine);
        machine.SwapDataDisk();
    }

    private void ResetAll()
    {
        story.Step("all machines are reset");
        var wholeDisk = random.OneIn(2);
        foreach (var machine in site.Machines.Where(machine => machine.Runs))
        {
            checker.Excuse(machine);
            checker.WithoutUpgradeHistory.Add(machine);
            // A new cluster has no subnet to stay on, so its nodes could rightly take the private addresses.
            machine.PrivateAddress = null;
            machine.Reset(wholeDisk);
        }
    }

    private async Task ReturnOldMembersAsync(EditableSpec spec)
    {
        if (random.OneIn(2))
        {
            // After an earlier restore, the old members may have the same cluster ID as the new etcd.
            await RunAsync(spec, "etcd", "restore", Operator.Snapshot);
        }

        if (site.Serving is not { Members.Count: 3 } etcd)
        {
            return;
        }

        var old = etcd.Members.Except([random.Pick(etcd.Members)]).ToList();
        story.Step($"{old[0].Machine} and {old[1].Machine} are switched off");
        old.ForEach(member => member.Machine.SwitchOff());
        await site.Clock.PassAsync(TimeSpan.FromMinutes(5));
        await RunAsync(spec, "etcd", "restore", "--dead", old[0].Hostname, "--dead", old[1].Hostname);
        foreach (var member in old.Take(random.Draw((1, 0), (1, 1), (2, 2))))
        {
            story.Step($"{member.Machine} returns");
            member.Machine.Reboot();
        }
    }

    private void StrikeFiles()
    {
        if (random.OneIn(6))
        {
            story.Step("the state directory is lost");
            workstation.LoseState();
        }
        else if (random.OneIn(5))
        {
            story.Step("the state directory is replaced by its copy from day 0");
            workstation.RestoreState();
        }

        if (random.OneIn(10))
        {
            story.Step("the secrets file is missing");
            workstation.LoseSecrets();
        }
    }

    private async Task RunAsync(EditableSpec spec, params string[] words)
    {
        story.Step($"slipway {string.Join(' ', words)}");
        checker.Begin(spec.Nodes);
        var outcome = await workstation.RunAsync(new Call(spec, words), site, checker, story);
        story.Detail($"exit {outcome.ExitCode}");
    }
}
