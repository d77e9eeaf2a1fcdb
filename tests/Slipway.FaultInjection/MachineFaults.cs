using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>What happens to machines behind Slipway's back.</summary>
internal sealed class MachineFaults(Site site, InvariantChecker checker, ScenarioLog story, Random random)
{
    /// <param name="aim">The machine that it mostly hits, if that runs when it happens; null for any.</param>
    public Action Draw(Machine? aim = null) =>
        random.Draw<Action>(
            (4, () => Strike(aim, "is switched off", machine => machine.SwitchOff())),
            (1, () => Strike(aim, "loses its config and data", machine => machine.Reset(wholeDisk: false))),
            (3, () => Strike(aim, "loses its whole system disk", machine => machine.Reset(wholeDisk: true))),
            (1, () => Strike(aim, "is replaced by a blank machine at its address", Replace)),
            (aim is null ? 2 : 6, () => SwapAddresses(aim))
        );

    /// <summary>Takes a node out of the cluster, for a while or for good.</summary>
    /// <inheritdoc cref="Draw"/>
    public void Lose(Machine? aim) =>
        random.Draw<Action>(
            (2, () => Strike(aim, "is switched off", machine => machine.SwitchOff())),
            (3, () => Strike(aim, "breaks for good", Break)),
            (2, () => Strike(aim, "is wiped", machine => machine.Reset(wholeDisk: random.OneIn(2)))),
            (1, () => Strike(aim, "is replaced by a blank machine at its address", Replace))
        )();

    /// <summary>Running machines get addresses that the spec does not list.</summary>
    public void AddAddresses()
    {
        var running = site.Machines.FindAll(machine => machine.Runs);
        if (running.Count > 0 && random.OneIn(2))
        {
            var machine = random.Pick(running);
            machine.SecondAddress = $"192.0.2.{100 + machine.Number}";
            story.Step($"{machine} gets the address {machine.SecondAddress}, and sends from it");
        }
        else
        {
            foreach (var machine in running.Where(_ => !random.OneIn(4)))
            {
                machine.PrivateAddress = $"10.9.0.{machine.Number}";
                story.Step($"{machine} gets the lower address {machine.PrivateAddress} on a second NIC");
            }
        }

        site.Settle();
    }

    public void SwitchOn()
    {
        if (site.Machines.Find(machine => machine is { Power: Power.Off, IsScrapped: false }) is { } off && site.At(off.Address) is null)
        {
            story.Step($"{off} is switched on");
            off.Reboot();
        }
    }

    /// <summary>A blank machine in the place of one that is off for good, mostly at its address.</summary>
    public Machine Succeed(Machine dead, string talos)
    {
        story.Step($"{dead} is taken out of the rack");
        checker.Excuse(dead);
        dead.SwitchOff();
        dead.IsScrapped = true;
        return site.AddMachine(talos, site.At(dead.Address) is null && !random.OneIn(3) ? dead.Address : null);
    }

    private static void Break(Machine machine)
    {
        machine.SwitchOff();
        machine.IsScrapped = true;
    }

    private void Replace(Machine machine)
    {
        Break(machine);
        site.AddMachine("v1.13.0", machine.Address);
    }

    private Machine Choose(List<Machine> machines, Machine? aim) =>
        aim is not null && machines.Contains(aim) && !random.OneIn(4) ? aim : random.Pick(machines);

    private void Strike(Machine? aim, string what, Action<Machine> strike)
    {
        // Workers have most to lose.
        var running = site.Machines.FindAll(machine => machine.Runs);
        running.AddRange(running.FindAll(machine => machine.Active!.IsValidator));
        if (running.Count > 0 && Choose(running, aim) is var machine)
        {
            story.Step($"{machine} {what}");
            checker.Excuse(machine);
            strike(machine);
        }
    }

    private void SwapAddresses(Machine? aim)
    {
        var on = site.Machines.FindAll(machine => machine.Power == Power.On);
        if (on.Count < 2)
        {
            return;
        }

        var first = Choose(on, aim);
        on.Remove(first);
        // Machines of one role are harder to tell apart.
        var alike = on.FindAll(other => other.Saved?.IsControlPlane == first.Saved?.IsControlPlane);
        var second = random.Pick(alike.Count > 0 && !random.OneIn(4) ? alike : on);
        story.Step($"{first} and {second} swap their addresses");
        (first.Address, second.Address) = (second.Address, first.Address);
        site.Settle();
    }
}
