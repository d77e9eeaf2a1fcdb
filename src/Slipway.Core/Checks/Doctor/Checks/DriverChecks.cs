using Slipway.Core.Cilium;
using Slipway.Core.Validators;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Compares the NIC features that a node's config and programs need with the driver table in <see cref="NicDriver"/>.</summary>
internal static class DriverChecks
{
    public const CheckStages Stages = CheckStages.BlankMachine | CheckStages.BeforeChange | CheckStages.Running;

    private const string PossibleCpus = "/sys/devices/system/cpu/possible";

    public static Check Xdp { get; } =
        new(
            "link.xdp",
            "without native XDP the filter needs several times more CPU, and zero copy and Cilium's native acceleration do not start",
            subject => subject.UsedNics.SelectMany(nic => JudgeXdp(subject, nic)).DefaultIfEmpty(NotApplicable("no NIC needs native XDP")),
            Stages,
            files: subject => subject is { Runs: true, WantsXdp: true } ? [PossibleCpus] : []
        );

    /// <summary>Finds the queue and ring changes that a run is about to apply and that the driver will reject.</summary>
    public static IEnumerable<Verdict> JudgeNewSettings(NodeSubject subject)
    {
        foreach (var (name, wanted) in subject.Intent.Links)
        {
            if (wanted.Channels.Count > 0 && FindQueueRefusal(subject, name) is { } refusal && Changes(link => link.Channels))
            {
                var outcome = IsNew(subject) ? Outcome.Failed : Outcome.Warning;
                yield return PassIf(false, "the queues of the config", refusal.Reason, refusal.Fix, $"{name} channels", outcome);
            }

            if (
                subject.Stage == CheckStages.BeforeChange
                && FindDriver(subject, name) is { ZeroCopyLocksRings: true } driver
                && UsesZeroCopy(subject, name)
                && Changes(link => link.Rings)
            )
            {
                var found = $"{driver.Name} keeps its rings while the validator uses zero copy";
                yield return Warn("the rings of the config", found, $"run '{subject.SuggestReboot()}' afterwards", $"{name} rings");
            }

            bool Changes(Func<LinkIntent, IReadOnlyDictionary<string, int>> part)
            {
                var before = subject.Stage == CheckStages.BeforeChange ? subject.LiveIntent?.Links.GetValueOrDefault(name) : null;
                return part(wanted).Except(part(before ?? new())).Any();
            }
        }
    }

    public static NicRefusal? FindQueueRefusal(NodeSubject subject, string nic) =>
        (subject.WantedTalos ?? subject.Seen.Talos) is { } talos
            ? FindDriver(subject, nic)?.FindQueueRefusal(talos, subject.Intent.KernelArguments)
            : null;

    /// <summary>
    /// True if Talos is about to be installed on a blank machine. Only then does a driver problem fail the check: other machines may
    /// already run with these settings, and the check must not block their repair.
    /// </summary>
    private static bool IsNew(NodeSubject subject) => subject is { Stage: CheckStages.BlankMachine, GetsInstalled: true };

    private static NicDriver? FindDriver(NodeSubject subject, string nic) =>
        NicDriver.Find(subject.Seen.Links.FirstOrDefault(link => link.Name == nic)?.Driver);

    /// <summary>Reports the worst result among the programs that need XDP on this NIC.</summary>
    private static IEnumerable<Verdict> JudgeXdp(NodeSubject subject, LinkObservation nic) =>
        ListUsers(subject, nic).Select(user => Judge(subject, nic, user)).OrderByDescending(verdict => verdict.Outcome).Take(1);

    private static IEnumerable<XdpUser> ListUsers(NodeSubject subject, LinkObservation nic)
    {
        var isMain = IsMain(subject, nic);
        if (isMain && subject.WantsFilter && XdpSlots.Choose(subject.Node) == XdpSlots.Own)
        {
            // Without native XDP the filter falls back to tc. Require native XDP for a new machine anyway, because the fallback would fail
            // the run's final checks.
            yield return new(XdpProgram.WithFragments, IsNew(subject), "accept tc with 'xdpSlot: tcx' in the node's profile");
        }

        if (UsesZeroCopy(subject, nic.Name))
        {
            yield return new(XdpProgram.ZeroCopy, IsRequired: true, $"remove {AgaveOption.XdpZeroCopy} from the validator's arguments");
        }
        else if (isMain && subject.Node.Client is ValidatorClient.AgaveXdp or ValidatorClient.Firedancer && ReadOptions(subject) is null)
        {
            // The client's settings are not in the spec, so fail only if the driver has no XDP support at all at this MTU.
            var isTooLarge = XdpDriver.Find(nic.Driver ?? "")?.Takes(FindMtu(subject, nic)) == false;
            yield return new(XdpProgram.WithFragments, isTooLarge && (subject.Runs || IsNew(subject)), "choose a client without XDP");
        }

        if (
            subject.Spec is { } spec
            && CiliumXdp.Find(spec.Cilium) is { } cilium
            && (cilium.DetectsDevices || CiliumDevices.Selects(cilium.Devices, FindBond(subject, nic) ?? nic.Name))
        )
        {
            yield return new(cilium.Program, cilium.IsRequired, $"set {cilium.Key} to disabled");
        }
    }

    private static Verdict Judge(NodeSubject subject, LinkObservation nic, XdpUser user)
    {
        var mtu = FindMtu(subject, nic);
        var expected = $"native XDP at MTU {mtu}";
        if (NicDriver.Find(nic.Driver) is not { } driver)
        {
            var found = $"driver {nic.Driver ?? "unknown"} without known native XDP support";
            return Warn(expected, found, $"use a NIC with the driver mlx5_core or ice, or {user.Alternative}", nic.Name);
        }

        if (driver.FindXdpRefusals(ReadSetup(subject, nic, driver), user.Program).ToList() is [_, ..] refusals)
        {
            return PassIf(
                false,
                expected,
                string.Join("; ", refusals.Select(refusal => refusal.Reason)),
                $"{string.Join(" and ", refusals.Select(refusal => refusal.Fix))}, or {user.Alternative}",
                nic.Name,
                user.IsRequired && refusals.Exists(refusal => refusal.IsCertain) ? Outcome.Failed : Outcome.Warning
            );
        }

        var hasFragments = driver.Xdp!.Frags && mtu > driver.Xdp.MaxMtu;
        var got = $"{driver.Name}, {(hasFragments ? "in several pieces" : "in one piece")}";
        var passed = Pass(expected, driver.TxQueuesForXdp is null ? got : $"{got}, if it has enough free TX queues", nic.Name);
        if (subject.Stage == CheckStages.BeforeChange)
        {
            // The warnings below are reported at the end of the run.
            return passed;
        }

        if (ImageChecks.FindMissingFirmware(subject, nic) is [var firmware, ..])
        {
            return Warn(expected, $"{driver.Name} has no XDP without {firmware}", "add the extension: see link.firmware", nic.Name);
        }

        if (driver.PutsHeadersInFragments && hasFragments && subject is { WantsFilter: true, Spec.Xdp.Quarantine: true })
        {
            var fix = $"remove xdp.quarantine, or lower the MTU to {driver.Xdp.MaxMtu} or less";
            return Warn(expected, $"{got}; the quarantine drops such frames", fix, nic.Name);
        }

        if (driver.Xdp.Note is { } note)
        {
            return Warn(expected, $"{got}; {note}", "test it on this NIC before relying on it", nic.Name);
        }

        return passed;
    }

    /// <summary>Predicts the NIC's setup after the config is applied. Settings that the config omits keep their live values.</summary>
    private static NicSetup ReadSetup(NodeSubject subject, LinkObservation nic, NicDriver driver)
    {
        var wanted = subject.Intent.Links.GetValueOrDefault(nic.Name) ?? new();
        var live = subject.Detail.Ethernets.FirstOrDefault(ethernet => ethernet.Link == nic.Name);
        var on = live?.Features.Where(feature => feature.Value == "on" && !driver.TurnsOffloadsOff).Select(feature => feature.Key) ?? [];
        var path = SriovChecks.Used(nic);
        var functions = subject.Intent.Sysfs.FirstOrDefault(setting => setting.Path == path)?.Value ?? subject.File(path).Text;
        var cpus =
            subject.File(PossibleCpus).Text is { } text && CpuSet.TryParse(text, out var possible) ? possible.Count : subject.Seen.Threads;
        return new(FindMtu(subject, nic), cpus ?? 0)
        {
            Offloads = [.. on.Union(wanted.Features.Keys).Where(name => wanted.Features.GetValueOrDefault(name, true))],
            Channels = wanted.Channels.Count > 0 || live is null ? wanted.Channels : live.Channels,
            HasVirtualFunctions = functions is not (null or "0"),
        };
    }

    private static int FindMtu(NodeSubject subject, LinkObservation nic) =>
        subject.Intent.Network?.MtuOf(FindBond(subject, nic) ?? nic.Name)
        ?? subject.Spec?.NetworkOf(subject.Node).MtuOf(FindBond(subject, nic) ?? nic.Name)
        ?? nic.Mtu;

    private static string? FindBond(NodeSubject subject, LinkObservation nic) =>
        subject.Node.Interfaces.FirstOrDefault(link => link.Bond?.Members.Any(nic.Is) == true)?.Name;

    /// <summary>True if the NIC carries the main interface. Uses the spec for a blank machine, which has no bond or VLAN yet.</summary>
    private static bool IsMain(NodeSubject subject, LinkObservation nic) =>
        subject.Node.Interface is { } main && !subject.Runs
            ? main.Name == (FindBond(subject, nic) ?? nic.Name)
            : subject.Nics.Contains(nic);

    private static bool UsesZeroCopy(NodeSubject subject, string nic) =>
        ReadOptions(subject) is { } options
        && options.Any(option => option.Name == AgaveOption.XdpZeroCopy)
        && nic == (ZeroCopyFindings.FindLink(subject.Spec!.NetworkOf(subject.Node), options) ?? subject.MainLink?.Name);

    /// <summary>Returns the validator's arguments; null if the spec has no validator on the node.</summary>
    private static IReadOnlyList<AgaveOption>? ReadOptions(NodeSubject subject) =>
        subject.Spec?.ValidatorOn(subject.Node.Name) is { } validator
            ? AgaveOption.Parse(new NodeCommandLine(subject.Spec, validator, subject.Node.Name).Request.Arguments)
            : null;

    /// <summary>A program that needs native XDP on a NIC.</summary>
    /// <param name="IsRequired">True if a rejection by the driver is a failure rather than a warning.</param>
    /// <param name="Alternative">Advice on how to run without native XDP.</param>
    private sealed record XdpUser(XdpProgram Program, bool IsRequired, string Alternative);
}
