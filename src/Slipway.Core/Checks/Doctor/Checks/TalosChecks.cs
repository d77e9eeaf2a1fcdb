using System.Globalization;
using Slipway.Core.Filter;
using Slipway.Core.Identity;
using Slipway.Core.Installers;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Checks of the machine as Talos reports it: identity, version, services, extensions and clock.</summary>
internal static class TalosChecks
{
    private const string CniFolder = "/etc/cni/net.d";

    private const string UpgradeFix = "'slipway up' upgrades it; or change talos.version";

    private static readonly TimeSpan s_tolerableOffset = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan s_badOffset = TimeSpan.FromSeconds(2);

    public static IReadOnlyList<Check> All { get; } =
    [
        new(
            "node.identity",
            "a machine that was replaced or has a new address must not get another machine's config",
            subject => [JudgeIdentity(subject)],
            CheckStages.BlankMachine | CheckStages.Running
        ),
        new(
            "node.ready",
            "Talos reports here what it is waiting for",
            subject => [JudgeApiServer(subject) ?? JudgeStage(subject)],
            folders: subject => WaitsOnlyForKubernetes(subject) ? [CniFolder] : []
        ),
        new("node.config", "the checks below compare the node with the spec; they can fail when the node has an old config", subject =>
            [JudgeConfig(subject)]
        ),
        new(
            "talos.version",
            "each Talos version has its own config format, and nodes reject unknown documents",
            subject => [JudgeTalosVersion(subject)],
            CheckStages.Always
        ),
        new(
            "talos.service",
            "a node finishes booting only when all services run; otherwise Talos reboots it after 70 minutes",
            JudgeServices
        ),
        new(
            "talos.extension",
            "extensions are installed only by an upgrade to an image that includes them; Talos does not report missing ones",
            subject => JudgeExtensions(subject).Concat(JudgeServiceDocuments(subject)),
            CheckStages.BlankMachine | CheckStages.BeforeChange | CheckStages.Running
        ),
        new(
            "time.sync",
            "etcd bootstraps only with a synchronized clock, and certificates and validator votes depend on it",
            JudgeTime,
            CheckStages.BeforeChange | CheckStages.Running
        ),
        new("boot.id", "a changed boot id means that the node was rebooted", subject => [JudgeBootId(subject)]),
    ];

    /// <summary>
    /// Compares the machine's UUID, serial number and MAC with the spec. A run also checks this itself, before anything else.
    /// </summary>
    private static Verdict JudgeIdentity(NodeSubject subject)
    {
        var identity = subject.Node.Identity;
        if (identity.IsEmpty)
        {
            return NotApplicable("the spec has no UUID, MAC or serial number for this node");
        }

        var marks = ((string Name, string? Value)[])[("UUID", identity.Uuid), ("serial", identity.Serial), ("MAC", identity.Mac)];
        var expected = string.Join(", ", marks.Where(mark => mark.Value is not null).Select(mark => $"{mark.Name} {mark.Value}"));
        var mismatches = NodeIdentityCheck.Mismatches(subject.Node, subject.Seen);
        return mismatches.Count == 0
            ? Pass(expected, "the same")
            : Fail(
                expected,
                string.Join(", ", mismatches.Select(mismatch => $"{mismatch.Mark} {mismatch.Found}")),
                "correct the address or the identity in the spec"
            );
    }

    /// <summary>Checks the stage and readiness that Talos reports.</summary>
    private static Verdict JudgeStage(NodeSubject subject)
    {
        var seen = subject.Seen;
        var got = seen.Stage.ToString().ToLowerInvariant();
        if (seen.Unmet.Count > 0)
        {
            got += ", waiting for " + string.Join(", ", seen.Unmet.Select(unmet => $"{unmet.Name} ({unmet.Reason})"));
        }
        else if (seen.Ready)
        {
            got += ", ready";
        }

        if (LacksCni(subject))
        {
            return Fail("running, ready", $"{got}, because it has no CNI config", SuggestCni(subject));
        }

        var fix = WaitsOnlyForKubernetes(subject)
            ? SuggestRegistration(subject)
            : $"check 'talosctl -n {subject.Node.Address} dmesg' and the services below";
        return PassIf(seen is { Stage: NodeStage.Running, Ready: true }, "running, ready", got, fix);
    }

    private static bool WaitsOnlyForKubernetes(NodeSubject subject) => subject.Seen.Unmet is [{ Name: "nodeReady" }];

    /// <summary>
    /// True if the Node is not ready and has no CNI config. Talos reports a different reason while the Node is not registered
    /// (controllers/runtime/machine_status.go).
    /// </summary>
    private static bool LacksCni(NodeSubject subject) =>
        subject.Seen.Unmet is [{ Name: "nodeReady", Reason: var reason }]
        && reason.EndsWith("is not ready", StringComparison.Ordinal)
        && subject.Folder(CniFolder) is null or [];

    private static string SuggestCni(NodeSubject subject) =>
        subject.ChooseFix(
            "'slipway up' installs Cilium; if Cilium is installed, 'slipway doctor network' shows why its agent does not run here",
            "if the cluster has no CNI yet, install one: 'slipway import' prepares Cilium. Otherwise check the CNI's pod with "
                + $"'kubectl get pods -A --field-selector spec.nodeName={FindNodeName(subject)}'"
        );

    private static string SuggestRegistration(NodeSubject subject) =>
        $"check 'kubectl get node {FindNodeName(subject)}'; if there is none, "
        + (subject.Spec is null ? "" : "'slipway up' or ")
        + $"'{subject.SuggestServiceCommand("kubelet", "restart")}' registers it again";

    /// <summary>
    /// Returns the node's name for a kubectl command. Without a spec, Slipway names the node by its address, so the hostname is used
    /// instead.
    /// </summary>
    private static string FindNodeName(NodeSubject subject) =>
        subject is { Spec: null, Seen.Hostname: { } hostname } ? ShellText.Quote(hostname) : subject.Node.Name;

    /// <summary>Reports why a control plane's API server is down. Talos itself reports only that the Node is not ready.</summary>
    private static Verdict? JudgeApiServer(NodeSubject subject) =>
        subject.Detail.ApiServerProblem is { } problem
            ? Fail(
                "running, ready",
                problem,
                subject.ChooseFix(
                    $"fix the cause in the spec or its patches; 'slipway logs kubelet {subject.Node.Name}' shows more",
                    $"fix the cause in the machine config; 'talosctl -n {subject.Node.Address} logs kubelet' shows more"
                )
            )
            : null;

    /// <summary>Checks that the saved machine config matches the spec.</summary>
    private static Verdict JudgeConfig(NodeSubject subject) =>
        subject.ConfigChanges switch
        {
            null when subject.Spec is null => NotApplicable("no spec to compare with"),
            null => Unknown("no permission to read the node's machine config"),
            0 => Pass("the config from the spec", "the same"),
            var changes => Warn(
                "the config from the spec",
                $"{changes} {(changes == 1 ? "setting differs" : "settings differ")}",
                "'slipway plan' shows them, 'slipway up' applies them"
            ),
        };

    /// <summary>Checks that Slipway supports the node's Talos version, and that it matches the spec.</summary>
    private static Verdict JudgeTalosVersion(NodeSubject subject)
    {
        if (subject.Seen.Talos is not { } version)
        {
            return Unknown("the node does not report its version");
        }

        if (FindUnsupportedVersion(subject, version) is { } unsupported)
        {
            return unsupported;
        }

        if (subject.WantedTalos is not { } wanted)
        {
            return Pass(VersionTable.Known.Talos.Range, version.ToString());
        }

        if (subject.Stage == CheckStages.BeforeChange)
        {
            // The run itself upgrades an installed node.
            return Pass(wanted.ToString(), version.ToString());
        }

        if (subject.Stage == CheckStages.BlankMachine)
        {
            return CheckVersionBeforeInstall(subject, version, wanted);
        }

        if (version.Line != wanted.Line)
        {
            return Warn(wanted.Line, version.ToString(), UpgradeFix);
        }

        return PassIf(version == wanted, wanted.ToString(), version.ToString(), UpgradeFix, otherwise: Outcome.Warning);
    }

    private static Verdict? FindUnsupportedVersion(NodeSubject subject, ReleaseVersion version)
    {
        var known = VersionTable.Known.Talos;
        var isBlank = subject.Stage == CheckStages.BlankMachine;
        var isTooNewToInstall = known.IsNewer(version) && isBlank && version.Line != subject.WantedTalos?.Line;
        if (known.IsOlder(version) || isTooNewToInstall)
        {
            var fix = isBlank ? BootFromImage(subject, "a supported version") : "bring it to a supported version with 'talosctl upgrade'";
            return Fail(known.Range, version.ToString(), fix);
        }

        if (!known.IsNewer(version))
        {
            return null;
        }

        var isAllowed = known.IsNext(version) && subject.Spec is { AllowsNewerVersions: true };
        return isAllowed ? null : Warn(known.Range, version.ToString(), "update Slipway: this Talos is newer than it knows");
    }

    private static Verdict CheckVersionBeforeInstall(NodeSubject subject, ReleaseVersion version, ReleaseVersion wanted)
    {
        // The patch release does not matter, because the run installs the spec's version.
        if (version.Line == wanted.Line)
        {
            return Pass(wanted.ToString(), version.ToString());
        }

        // The Talos version on the boot medium validates the first config, and rejects a kubelet version that it does not support.
        var booted = TalosRelease.Assume(version);
        if (subject.Spec is { } spec && !booted.Supports(spec.Kubernetes))
        {
            var reboot = BootFromImage(subject, $"Talos {wanted.Line}");
            return Fail(wanted.Line, version.ToString(), $"{booted.DescribeMisfit(spec.Kubernetes)}; {reboot}");
        }

        var wasWiped = subject.Seen.Boot is not null;
        var fix = wasWiped
            ? $"the machine was wiped and keeps its Talos: set this node's talos.version and installer to {version} "
                + $"until it has joined, or {BootFromImage(subject, wanted.Line)}"
            : $"{BootFromImage(subject, "the spec's version")}, or give this node 'talos: {{version: {version}}}' under nodes";
        if (version < wanted)
        {
            return FailWithStep(wanted.Line, version.ToString(), NextStep.Do(new ManualStep.BootImage(subject.Node.Name), fix));
        }

        return Warn(wanted.Line, version.ToString(), fix);
    }

    /// <summary>
    /// Returns advice on booting another Talos image. An ISO halts if Talos is already on a disk (talos.halt_if_installed), so the advice
    /// is then to use the ISO's 'Reset' entry, which wipes the disk before that check (Talos: pkg/imager/imager.go, v1alpha1_sequencer.go).
    /// </summary>
    private static string BootFromImage(NodeSubject subject, string version) =>
        subject.Seen.Boot is null && !subject.Seen.Disks.Any(disk => disk.IsSystemDisk)
            ? $"boot the machine from an image of {version}"
            : $"erase its system disk with the entry 'Reset' in the boot menu of an ISO of {version}; "
                + "any other entry halts while a disk has Talos";

    /// <summary>Checks that Talos' services are running and healthy.</summary>
    private static IEnumerable<Verdict> JudgeServices(NodeSubject subject) =>
        subject
            .Detail.Services.Select(service =>
                PassIf(
                    service.Problem is null,
                    "Running, healthy",
                    service.Problem ?? service.State,
                    $"check 'talosctl -n {subject.Node.Address} logs {ShellText.Quote(service.Id)}'",
                    service.Id
                )
            )
            .DefaultIfEmpty(Unknown("the node reports no services"));

    /// <summary>Checks that the image has the spec's extensions, and a service for each ExtensionServiceConfig.</summary>
    private static IEnumerable<Verdict> JudgeExtensions(NodeSubject subject)
    {
        // The filter has a check of its own.
        var services = subject.Intent.ExtensionServices.Where(name => name != FilterExtension.Name || !subject.WantsFilter).ToList();
        if (!subject.Runs)
        {
            foreach (var line in PredictMissingExtensions(subject, services))
            {
                yield return line;
            }

            yield break;
        }

        if (subject.Intent.Extensions.Count + services.Count == 0)
        {
            yield return NotApplicable("no extensions besides the filter are configured");
        }

        foreach (var name in subject.Intent.Extensions)
        {
            var there = subject.Detail.Extensions.FirstOrDefault(extension => extension.Name == name);
            yield return PassIf(
                there is not null,
                name,
                there is null ? "missing in the running image" : $"{name} {there.Version}".TrimEnd(),
                "upgrade the node to the installer in the spec",
                name
            );
        }

        foreach (var name in services)
        {
            var there = subject.Detail.Services.Any(service => service.Id == $"ext-{name}");
            yield return PassIf(
                there,
                $"service ext-{name}",
                there ? "present" : "no such service",
                "upgrade the node to an image with the extension, or remove its ExtensionServiceConfig",
                $"ext-{name}"
            );
        }
    }

    /// <summary>
    /// Finds extension services that would wait forever for an ExtensionServiceConfig. A service that is already waiting is only a warning,
    /// because the run does not make it worse.
    /// </summary>
    private static IEnumerable<Verdict> JudgeServiceDocuments(NodeSubject subject)
    {
        if (subject.Spec is not { } spec)
        {
            yield break;
        }

        // A custom installer may contain extensions that the spec does not list.
        var running = subject.Seen.Boot?.Extensions.Select(extension => extension.Name).ToList() ?? [];
        var next = NodeImage.Select(spec, subject.Node).Extensions.Union(running.Except(spec.DropExtensions));
        foreach (var service in ServiceDocuments.FindWaiting(next, subject.Intent.ExtensionServices))
        {
            var documents = subject.LiveIntent?.ExtensionServices ?? [];
            // A wiped node has no config, but keeps its image and extensions.
            var isExistingNode = subject.Seen.Config is not null || !subject.GetsInstalled;
            var waitsAlready = isExistingNode && ServiceDocuments.FindWaiting(running, documents).Contains(service);
            var outcome = waitsAlready ? Outcome.Warning : Outcome.Failed;
            yield return PassIf(
                false,
                $"a document for {service.Name}",
                $"none; {service.Problem}",
                service.Fix,
                $"ext-{service.Name}",
                outcome
            );
        }
    }

    /// <summary>
    /// Predicts which services will lack their extension in the spec's image. A service's name may differ from its extension's (iscsi-tools
    /// provides iscsid). If the image has any extensions, a service without a matching name therefore causes only a warning, and only if it
    /// is newly configured.
    /// </summary>
    private static IEnumerable<Verdict> PredictMissingExtensions(NodeSubject subject, List<string> services)
    {
        if (subject.Spec is null || services.Count == 0)
        {
            yield break;
        }

        var image = NodeImage.Select(subject.Spec, subject.Node);
        var hasNone = image.IsStock || image.Schematic is { Extensions.Count: 0 };
        var configured = subject.LiveIntent?.ExtensionServices ?? [];
        foreach (
            var name in services
                .Except(image.Extensions)
                .Where(name => hasNone || (image.Schematic is not null && !configured.Contains(name)))
        )
        {
            yield return PassIf(
                false,
                $"an installer with the extension {name}",
                hasNone ? "one without any extension" : $"one with {string.Join(", ", image.Extensions)}",
                "add the extension to talos.extensions, or remove its ExtensionServiceConfig",
                $"ext-{name}",
                otherwise: hasNone ? Outcome.Failed : Outcome.Warning
            );
        }
    }

    /// <summary>Checks the clock's sync status and its offset from the time server.</summary>
    private static IEnumerable<Verdict> JudgeTime(NodeSubject subject)
    {
        var fix = NtpAdvice.Describe(subject.Seen.Talos, subject.WantedTalos);
        if (subject.Seen.TimeSynced is not { } synced)
        {
            yield return Unknown("the node does not report it");
            yield break;
        }

        // Before a change this is only a warning, because the run waits for time sync where it needs it.
        yield return PassIf(
            synced,
            "in sync",
            synced ? "in sync" : "not in sync yet",
            $"bootstrap waits until the clock is synchronized; {fix}",
            otherwise: subject.Stage == CheckStages.BeforeChange ? Outcome.Warning : Outcome.Failed
        );
        if (!subject.Runs)
        {
            yield break;
        }

        if (subject.Detail.Clock is not { } clock)
        {
            yield return Unknown("the node could not query its time server", "offset");
            yield break;
        }

        var offset = (clock.Local - clock.Remote).Duration();
        var got = string.Create(CultureInfo.InvariantCulture, $"{offset.TotalMilliseconds:0.#} ms off {clock.Server}");
        yield return offset >= s_badOffset
            ? Fail("within 100 ms of its server", got, fix, "offset")
            : PassIf(offset <= s_tolerableOffset, "within 100 ms of its server", got, fix, "offset", Outcome.Warning);
    }

    /// <summary>Reports the boot ID.</summary>
    private static Verdict JudgeBootId(NodeSubject subject) =>
        subject.Seen.BootId is { Length: > 0 } id
            ? Pass("a boot id", id)
            : NotApplicable("not available: before Talos 1.14 only administrators can read it");
}
