using Slipway.Core.Layouts;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig.Comparing;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Checks of the kernel: its version, arguments and settings, and what BPF programs need of it.</summary>
internal static class KernelChecks
{
    private const string Release = "/proc/sys/kernel/osrelease";
    private const string Cmdline = "/proc/cmdline";
    private const string Lockdown = "/sys/kernel/security/lockdown";
    private const string BtfFolder = "/sys/kernel/btf";
    private const string JitEnable = "/proc/sys/net/core/bpf_jit_enable";
    private const string JitHarden = "/proc/sys/net/core/bpf_jit_harden";
    private const string Mounts = "/proc/mounts";

    /// <summary>
    /// The text for bpf_jit_harden=2. That level passes without a warning: it is Talos' default, and trading hardening for speed is the
    /// operator's choice.
    /// </summary>
    private const string FullHardening = "2 (Talos' default; bpfJitHarden: 1 in the profile speeds up XDP, but hardens the kernel less)";

    private static readonly string[] s_mandatoryArguments = ["pti=on", "slab_nomerge"];

    private static readonly (string At, string Type)[] s_wantedMounts = [("/sys/fs/bpf", "bpf"), ("/sys/fs/cgroup", "cgroup2")];

    /// <summary>
    /// Linux 5.18 added multi-buffer XDP (frags). Linux 6.3 added the netdev netlink family, which reports a driver's XDP features.
    /// </summary>
    private static readonly Version s_oldestKernel = new(5, 18);

    private static readonly Version s_wantedKernel = new(6, 3);

    public static IReadOnlyList<Check> All { get; } =
    [
        new(
            "kernel.version",
            "XDP with jumbo frames needs 5.18; querying a driver's XDP features needs 6.3",
            subject => [JudgeKernelVersion(subject)],
            files: _ => [Release]
        ),
        new(
            "kernel.cmdline",
            "nodes that boot a UKI silently ignore kernel arguments in the machine config; only this file shows the active ones",
            JudgeCmdline,
            files: _ => [Cmdline]
        ),
        new(
            "kernel.sysctl",
            "with lower values a validator does not start or drops packets; Talos' own status shows the written value, not the active one",
            subject => JudgeSettings(subject, subject.Intent.Sysctls, JudgeSysctl),
            files: subject => subject.Intent.Sysctls.Select(setting => setting.Path)
        ),
        new(
            "kernel.sysfs",
            "Talos writes CPU masks, governors and NIC settings under /sys once; devices that appear later keep their defaults",
            subject => JudgeSettings(subject, subject.Intent.Sysfs, JudgeSysfs),
            files: subject => subject.Intent.Sysfs.Select(setting => setting.Path)
        ),
        new(
            "kernel.lockdown",
            "in mode confidentiality BPF programs cannot read kernel memory: tracing tools fail; XDP and tc work",
            subject => [JudgeLockdown(subject)],
            files: _ => [Lockdown]
        ),
        new(
            "bpf.btf",
            "portable BPF programs need it to find kernel structures; Cilium and the filter are such programs",
            subject => [JudgeBtf(subject)],
            folders: _ => [BtfFolder]
        ),
        new("bpf.jit", "without the JIT BPF programs are several times slower, and constant blinding slows down XDP", JudgeJit, files: _ =>
            [JitEnable, JitHarden]
        ),
        new(
            "bpf.mount",
            "BPF programs are pinned in this shared bpffs, and socket load balancing needs cgroup2; a second mount elsewhere does not work",
            JudgeMounts,
            files: _ => [Mounts]
        ),
    ];

    /// <summary>Checks that the kernel is new enough for XDP and has no known problem with Cilium.</summary>
    private static Verdict JudgeKernelVersion(NodeSubject subject)
    {
        const string expected = "6.3 or newer";
        const string fix = "upgrade Talos: every version from 1.10 has a newer kernel";
        if (subject.File(Release) is not { Text: { } release })
        {
            return subject.Unread(Release, Fail(expected, "no kernel release", fix));
        }

        var number = new string([.. release.TakeWhile(letter => char.IsAsciiDigit(letter) || letter == '.')]).Trim('.');
        if (!Version.TryParse(number, out var version))
        {
            return Warn(expected, release, "unknown release format");
        }

        if (version < s_oldestKernel)
        {
            return Fail(expected, release, fix);
        }

        if (FindFailure(subject, version) is { } failure)
        {
            return Warn("a kernel that works with Cilium", $"{release.Trim()}; {failure}", $"{failure.Fix} ({failure.Source})");
        }

        return PassIf(version >= s_wantedKernel, expected, release, fix, otherwise: Outcome.Warning);
    }

    private static KnownFailure? FindFailure(NodeSubject subject, Version linux) =>
        subject.Seen.Talos is { } talos
            ? VersionTable
                .Known.FindFailures(talos, subject.Spec?.Cilium.Version, new(linux.Major, linux.Minor, Math.Max(linux.Build, 0)))
                .FirstOrDefault(failure => failure.When is null)
            : null;

    /// <summary>Compares the wanted kernel arguments with the active ones. A leading '-' means that an argument must be absent.</summary>
    private static IEnumerable<Verdict> JudgeCmdline(NodeSubject subject)
    {
        if (subject.File(Cmdline) is not { Text: { } text })
        {
            yield return subject.Unread(Cmdline, Fail("a kernel command line", "none", "is this Linux?"));
            yield break;
        }

        var present = text.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToHashSet(StringComparer.Ordinal);
        foreach (var argument in s_mandatoryArguments)
        {
            yield return PassIf(
                present.Contains(argument),
                argument,
                present.Contains(argument) ? argument : "missing",
                "add it to the image again; Talos requires it",
                argument
            );
        }

        if (subject.Stage == CheckStages.AfterRun)
        {
            // The run has already compared the remaining kernel arguments, before its final checks.
            yield break;
        }

        var missing = subject.Spec is { } spec
            ? KernelArgumentCheck
                .Missing(spec.For(subject.Node), subject.Node, subject.Seen)
                .ToDictionary(found => found.Argument, found => found.Why)
            : [];
        foreach (var argument in subject.Intent.KernelArguments.Except(s_mandatoryArguments).Distinct())
        {
            if (argument.StartsWith('-'))
            {
                yield return CheckArgumentAbsent(argument[1..], present, ArgumentFix(subject));
            }
            else
            {
                var fix = subject.SuggestWantedImage() ?? missing.GetValueOrDefault(argument) ?? ArgumentFix(subject);
                yield return CheckArgumentPresent(argument, present, fix);
            }
        }
    }

    private static Verdict CheckArgumentAbsent(string argument, HashSet<string> active, string fix)
    {
        var isPresent = active.Any(other => other == argument || ArgumentName(other) == argument);
        return PassIf(!isPresent, $"no {argument}", KernelArgumentText.Mask(DescribeActiveValue(argument, active)), fix, argument);
    }

    private static Verdict CheckArgumentPresent(string argument, HashSet<string> active, string fix)
    {
        var isPresent = active.Contains(argument);
        var found = isPresent ? argument : DescribeActiveValue(argument, active);
        return PassIf(isPresent, KernelArgumentText.Mask(argument), KernelArgumentText.Mask(found), fix, ArgumentName(argument));
    }

    private static string DescribeActiveValue(string argument, HashSet<string> active) =>
        active.FirstOrDefault(other => ArgumentName(other) == ArgumentName(argument)) ?? "missing";

    private static string ArgumentFix(NodeSubject subject) =>
        subject.Detail.Security?.BootedWithUki == true
            ? "the node boots a UKI: add the argument to the installer image or schematic, then upgrade the node to it"
            : "upgrade the node to an installer with the argument; changing only the config has no effect";

    private static string ArgumentName(string argument) => argument.Split('=', 2)[0];

    /// <summary>Checks which BPF features kernel lockdown allows.</summary>
    private static Verdict JudgeLockdown(NodeSubject subject)
    {
        const string expected = "none or integrity";
        if (subject.File(Lockdown) is not { Text: { } text })
        {
            return subject.Unread(Lockdown, Pass(expected, "the kernel has no lockdown"));
        }

        var mode = text.Split('[', ']') is [_, var chosen, ..] ? chosen : text;
        return PassIf(
            mode != "confidentiality",
            expected,
            mode,
            "Talos' SecureBoot images set it; tracing tools need another image",
            otherwise: Outcome.Warning
        );
    }

    /// <summary>Checks that the kernel provides BTF type information.</summary>
    private static Verdict JudgeBtf(NodeSubject subject)
    {
        var present = subject.Folder(BtfFolder)?.Contains("vmlinux") == true;
        return PassIf(
            present,
            $"{BtfFolder}/vmlinux",
            present ? "present" : "missing",
            "boot a kernel with CONFIG_DEBUG_INFO_BTF, such as Talos' own"
        );
    }

    /// <summary>Checks that the BPF JIT is enabled, and reports its hardening level.</summary>
    private static IEnumerable<Verdict> JudgeJit(NodeSubject subject)
    {
        var enable = subject.File(JitEnable);

        yield return enable.Text is { } on
            ? PassIf(on != "0", "1", on, "set net.core.bpf_jit_enable to 1", "enable")
            : subject.Unread(JitEnable, Fail("1", "the kernel has no BPF JIT", "boot Talos' own kernel", "enable"));
        yield return CheckJitHardening(subject);
    }

    private static Verdict CheckJitHardening(NodeSubject subject)
    {
        if (subject.File(JitHarden).Text is not { } level)
        {
            return subject.Unread(JitHarden, NotApplicable("the kernel has no such setting", "harden"));
        }

        if (subject.Intent.Sysctls.FirstOrDefault(setting => setting.Path == JitHarden)?.Value is { } wanted)
        {
            return PassIf(level == wanted, wanted, level, "another program changed it after boot", "harden");
        }

        if (!subject.WantsXdp)
        {
            return Pass("any level (XDP is not used)", level, "harden");
        }

        return Pass("any level", level == "2" ? FullHardening : level, "harden");
    }

    /// <summary>Checks that bpffs and cgroup2 are mounted at their standard paths.</summary>
    private static IEnumerable<Verdict> JudgeMounts(NodeSubject subject)
    {
        if (subject.File(Mounts) is not { Text: { } text })
        {
            yield return subject.Unread(Mounts, Fail("mounts", "none", "is this Linux?"));
            yield break;
        }

        var mounts = text.Split('\n').Select(line => line.Split(' ')).Where(fields => fields.Length > 2).ToList();
        foreach (var (at, type) in s_wantedMounts)
        {
            // The last mount on a path hides the earlier ones.
            var found = mounts.LastOrDefault(fields => fields[1] == at)?[2];
            yield return PassIf(
                found == type,
                type,
                found ?? "not mounted",
                "Talos mounts it at boot: reboot the node, and find out what unmounted it",
                at
            );
        }
    }

    /// <summary>Compares each configured setting with its file in /proc or /sys.</summary>
    private static IEnumerable<Verdict> JudgeSettings(
        NodeSubject subject,
        IReadOnlyList<KernelSetting> settings,
        Func<NodeSubject, KernelSetting, Verdict> judge
    ) => settings.Select(setting => judge(subject, setting)).DefaultIfEmpty(NotApplicable("the machine config has none"));

    private static Verdict JudgeSysctl(NodeSubject subject, KernelSetting setting)
    {
        if (subject.File(setting.Path).Text is { } text)
        {
            return HasSameWords(setting.Value, text)
                ? Pass(setting.Value, text, setting.Key)
                : Fail(setting.Value, text, SuggestSysctlFix(subject, setting), setting.Key);
        }

        // A feature that is not built into the kernel counts as disabled.
        var absent =
            setting.Value == "0"
                ? Pass("0", "not in this kernel, which has the same effect", setting.Key)
                : Fail(setting.Value, "no such key in this kernel", "check the spelling, and whether the module is loaded", setting.Key);
        return subject.Unread(setting.Path, absent);
    }

    /// <summary>
    /// Suggests a fix for a wrong sysctl. A reboot restores the value in the node's own machine config, which may differ from the spec.
    /// </summary>
    private static string SuggestSysctlFix(NodeSubject subject, KernelSetting wanted)
    {
        if (subject.Spec is not null && subject.LiveIntent is { } live && !HasSysctl(live, wanted))
        {
            return "the node's machine config does not have the expected value: run 'slipway up' to apply it";
        }

        return "another program changed it after boot: find the pod or extension, or reboot the node to restore it";
    }

    private static bool HasSysctl(NodeIntent config, KernelSetting wanted) =>
        config.Sysctls.Any(setting => setting.Path == wanted.Path && HasSameWords(wanted.Value, setting.Value));

    private static Verdict JudgeSysfs(NodeSubject subject, KernelSetting setting)
    {
        var key = setting.Key;
        var wanted = setting.Value;
        if (subject.File(setting.Path).Text is not { } text)
        {
            return subject.Unread(setting.Path, Fail(wanted, "no such file", "check the device and the spelling of the path", key));
        }

        // The kernel prints masks with commas and leading zeros, and prints a choice as all options with the active one in brackets.
        var isSame = HasSameWords(wanted, text) || Mask(wanted) == Mask(text) || text.Contains($"[{wanted}]", StringComparison.Ordinal);
        if (!isSame && setting.Path.EndsWith("/xps_cpus", StringComparison.Ordinal))
        {
            return JudgeDriversMask(subject, setting, text);
        }

        return PassIf(isSame, wanted, text, "the device may have appeared after Talos wrote it: reboot the node", key);
    }

    /// <summary>
    /// Checks an XPS mask that differs from the config. The mlx5 and ice drivers overwrite the mask when the queues change, which Talos may
    /// do after it has written the mask. The driver's mask passes if the profile set the expected mask, because both spread the CPUs over
    /// the queues. A mask from a config patch causes a warning.
    /// </summary>
    private static Verdict JudgeDriversMask(NodeSubject subject, KernelSetting setting, string found) =>
        Mask(found).Length > 0 && IsSetByProfile(subject, setting)
            ? Pass(setting.Value, $"{found} (the driver's own mask)", setting.Key)
            : Warn(
                setting.Value,
                found,
                "the driver resets this mask when its queues change, also at boot; sending still works",
                setting.Key
            );

    /// <summary>
    /// True if the node's profile generates this sysfs setting. Without a spec the profile is unknown, so this is assumed for every
    /// validator node.
    /// </summary>
    private static bool IsSetByProfile(NodeSubject subject, KernelSetting setting) =>
        subject.Spec is null ? subject.IsValidator : NodeLayout.Create(subject.Node).Sysfs.GetValueOrDefault(setting.Key) == setting.Value;

    /// <summary>Compares values regardless of white space, because the kernel separates numbers with tabs.</summary>
    private static bool HasSameWords(string expected, string found) =>
        expected
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            .SequenceEqual(found.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private static string Mask(string text)
    {
        var digits = text.Replace(",", "", StringComparison.Ordinal);
        return digits.Length > 0 && digits.All(char.IsAsciiHexDigit) ? digits.TrimStart('0').ToLowerInvariant() : text;
    }
}
