using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <content>Moves against invariant 2: bad images, bad networks, cut connections, second checkouts and 'rollback --boot'.</content>
internal sealed partial class Scenario
{
    private const string NewerEtcd = "up: a newer etcd";

    private int _resolvers;

    /// <summary>Nodes with a second system on their disk.</summary>
    private List<Entry> Upgraded => [.. _spec.Nodes.Where(node => MachineOf(node) is { Runs: true, Slots.Other: not null })];

    /// <summary>Nodes on which an upgrade has failed, or waits for its reboot.</summary>
    private List<Entry> Unfinished =>
        Upgraded.FindAll(node => MachineOf(node).Slots is var slots && (slots.Running.Flaw != Flaw.None || slots.Default != slots.Running));

    /// <summary>The weight of these moves among all.</summary>
    private int WeighWayBack(int usual) => Unfinished.Count > 0 ? 40 : 4 * usual;

    private async Task TryWayBackAsync()
    {
        var (isUpgraded, isUnfinished) = (Upgraded.Count > 0, Unfinished.Count > 0);
        await _random.Draw<Func<Task>>(
            (5, UpgradeOverCutAsync),
            (isUnfinished ? 1 : 3, UpgradeToBadImageAsync),
            (isUnfinished ? 0 : 2, GiveDaemonBadImageAsync),
            (isUnfinished ? 0 : 4, ChangeNetworkAsync),
            (isUnfinished ? 8 : 0, UpFromSecondCheckoutAsync),
            (isUpgraded ? 6 : 0, BootFormerAsync)
        )();
        _site.Cut = null;

        // Few seeds have room for an upgrade and another of these moves.
        if (!isUpgraded && Upgraded.Count > 0 && _story.Faults.Count == 0 && _random.OneIn(2))
        {
            await BootFormerAsync();
            _site.Cut = null;
        }
    }

    private Task UpgradeOverCutAsync()
    {
        CutNext(_random.OneIn(4) ? TalosCall.Reboot : TalosCall.Upgrade);
        return ChangeAsync("up: Talos upgrade over a cut", _spec with { TalosPatch = _spec.TalosPatch + 1 });
    }

    private Task UpgradeToBadImageAsync()
    {
        if (_random.OneIn(3))
        {
            CutNext(TalosCall.Upgrade);
        }

        return ChangeAsync("up: bad image", WithBadImage());
    }

    /// <summary>The daemon runs long enough for all its retries.</summary>
    private async Task GiveDaemonBadImageAsync()
    {
        var daemon = new Daemon(_workstation, _site, _checker.ForDaemon(), _story);
        daemon.Save(_spec with { Policy = "manage" });
        _story.Step("the daemon starts");
        daemon.Start();
        await _site.Clock.PassAsync(TimeSpan.FromMinutes(4));
        Edit("a bad image, for the daemon too", WithBadImage());
        daemon.Save(_spec with { Policy = "manage" });
        await _site.Clock.PassAsync(TimeSpan.FromMinutes(20));
        await daemon.KillAsync();
    }

    private async Task ChangeNetworkAsync()
    {
        var (before, cutsOff) = (_spec.Resolver, _random.OneIn(2));
        if (!_random.OneIn(3))
        {
            CutNext(_random.OneIn(4) ? TalosCall.Config : TalosCall.Trial);
        }

        _resolvers += 2;
        await ChangeAsync(cutsOff ? "up: bad network" : "up: network change", _spec with { Resolver = _resolvers + (cutsOff ? 1 : 0) });
        _spec = cutsOff ? _spec with { Resolver = before } : _spec;
    }

    private async Task TryHugeConfigAsync()
    {
        _story.Step("spec: more documents for the workers than Slipway reads from a node");
        var documents = Enumerable
            .Range(0, 2_000)
            .Select(name => $"{{apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: s{name}, environment: [A=b]}}");
        _workstation.Write(EditableSpec.HugePatch, string.Join("\n---\n", documents));
        await ExecuteAsync(new Call(_spec with { HasHugePatch = true }, ["up", .. Trust(_spec)]));
    }

    /// <summary>A newer etcd comes with Talos or by a patch, to all members or to some. Then the operator tries each way back.</summary>
    private async Task TryOlderEtcdAsync()
    {
        var before = _spec;
        await ChangeAsync(NewerEtcd, _random.OneIn(3) ? _spec with { Etcd = 7 } : _spec with { TalosMinor = 14 });
        await _site.Clock.PassAsync(TimeSpan.FromMinutes(10));

        // First the config: the former Talos could not read the new one, which is another reason to refuse.
        await ExecuteAsync(new Call(_spec, ["rollback"]));
        if (Upgraded.FindAll(node => node.IsControlPlane) is { Count: > 0 } upgraded)
        {
            await ExecuteAsync(new Call(_spec, ["rollback", "--boot", _random.Pick(upgraded).Name]));
        }

        await ExecuteAsync(new Call(before, ["up", .. Trust(before)]));
    }

    private Task UpFromSecondCheckoutAsync()
    {
        ChangeCheckout();
        return UpAsync("up");
    }

    private async Task BootFormerAsync()
    {
        var node = _random.Pick(Unfinished.Count > 0 && !_random.OneIn(4) ? Unfinished : Upgraded);
        var machine = MachineOf(node);
        _random.Draw<Action>(
            (2, () => { }),
            (1, ChangeCheckout),
            (1, () => CutNext(TalosCall.Rollback)),
            (Unfinished.Contains(node) ? 0 : 2, () => ReinstallByHand(machine))
        )();
        await _site.Clock.PassAsync(TimeSpan.FromMinutes(2));
        if (await ExecuteAsync(new Call(_spec, ["rollback", "--boot", node.Name])) is { ExitCode: 0, Effects: > 0 })
        {
            _checker.JudgeBootRollback(machine);
            _story.Successes.Add("rollback --boot");
        }
    }

    /// <summary>As 'talosctl upgrade' does, which leaves no word of the system that it has overwritten.</summary>
    private void ReinstallByHand(Machine machine)
    {
        _story.Step($"somebody installs the running image on {machine} again");
        _checker.Excuse(machine);
        machine.Slots.Write(machine.Image, Flaw.None);
        machine.Reboot();
    }

    /// <summary>The operator does not go on to make it the default.</summary>
    private void ChooseFormerInBootMenu(Machine machine)
    {
        if (machine.Slots.Other!.Flaw is Flaw.Hangs or Flaw.DoesNotBoot)
        {
            _story.Step($"{machine} hangs, and has no system left that boots");
            machine.SwitchOff();
            machine.IsScrapped = true;
            return;
        }

        _story.Step($"{machine} hangs, and somebody chooses its other system in the boot menu");
        machine.Boot(fromMenu: true);
    }

    private void ChangeCheckout()
    {
        _story.Step("a colleague goes on, whose state folder knows of no upgrade");
        _workstation.ForgetUpgrades();
    }

    private EditableSpec WithBadImage()
    {
        var spec = _spec with { TalosPatch = _spec.TalosPatch + 1 };
        _site.Flaws[spec.Talos] = _random.Draw((1, Flaw.DoesNotBoot), (1, Flaw.Hangs), (2, Flaw.WrongContent));
        _story.Step($"the image of {spec.Talos} is bad: {_site.Flaws[spec.Talos]}");
        return spec;
    }

    private void CutNext(TalosCall call)
    {
        _site.Cut = new Cut(call, Arrives: _random.OneIn(3) != (call == TalosCall.Upgrade));
        _story.Step($"{_site.Cut}");
    }
}
