using System.Globalization;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>
/// The frequency governor of a few CPUs that stand for all: one argument sets it everywhere, and each CPU asked is a call to the node.
/// </summary>
internal static class GovernorCheck
{
    private const string Policies = "/sys/devices/system/cpu/cpufreq";
    private const string File = "/scaling_governor";

    public static Check Definition { get; } =
        new(
            "cpu.governor",
            "CPUs that must wake up or speed up first can miss a slot; the kernel's default governor is schedutil",
            subject => [Judge(subject)],
            folders: subject => IsWanted(subject) ? [Policies] : [],
            files: subject => Asked(subject).Select(FileOf)
        );

    private static Verdict Judge(NodeSubject subject)
    {
        if (!IsWanted(subject))
        {
            return NotApplicable("no governor is configured");
        }

        var governors = Asked(subject).Select(name => ReadGovernor(subject, name)).Where(governor => governor.Wanted is not null).ToList();
        if (governors.Count == 0)
        {
            return NotApplicable("the kernel cannot control CPU frequencies on this machine (normal for virtual machines)");
        }

        if (governors.FirstOrDefault(governor => governor.Found.Text is null) is { Found.Problem: { } problem })
        {
            return Unknown($"{Policies}: {problem}");
        }

        var wrong = governors.Where(governor => governor.Found.Text != governor.Wanted).ToList();
        var all = Names(subject).Count();
        return PassIf(
            wrong.Count == 0,
            Count(governors.Select(governor => governor.Wanted), governors.Count),
            Count((wrong.Count == 0 ? governors : wrong).Select(governor => governor.Found.Text), governors.Count)
                + (governors.Count < all ? $" checked (of {all} CPUs)" : ""),
            wrong.Any(governor => governor.IsSysfs)
                ? "Talos writes machine.sysfs only at boot: reboot the node"
                : $"set cpus.governor: {wrong.FirstOrDefault()?.Wanted} in the node's profile; "
                    + $"it adds the kernel argument cpufreq.default_governor={wrong.FirstOrDefault()?.Wanted}",
            otherwise: wrong.Any(governor => governor.IsSysfs) || Argument(subject) is not null ? Outcome.Failed : Outcome.Warning
        );
    }

    private static bool IsWanted(NodeSubject subject) =>
        subject.IsValidator
        || Argument(subject) is not null
        || subject.Intent.Sysfs.Any(setting => setting.Path.EndsWith(File, StringComparison.Ordinal));

    /// <summary>The per-CPU value in sysfs overrides the global kernel argument.</summary>
    private static Governor ReadGovernor(NodeSubject subject, string policy)
    {
        var own = Own(subject, policy);
        return new Governor(
            own ?? Argument(subject) ?? (subject.IsValidator ? "performance" : null),
            own is not null,
            subject.File(FileOf(policy))
        );
    }

    private static string? Own(NodeSubject subject, string policy)
    {
        string[] paths = [FileOf(policy), $"/sys/devices/system/cpu/cpu{Number(policy)}/cpufreq{File}"];
        return subject.Intent.Sysfs.LastOrDefault(setting => paths.Contains(setting.Path))?.Value;
    }

    private static string Count(IEnumerable<string?> governors, int all) =>
        string.Join(
            ", ",
            governors
                .GroupBy(governor => governor)
                .Select(group => group.Count() == all ? $"{group.Key} on all {all}" : $"{group.Key} on {group.Count()} of {all}")
        );

    private static string? Argument(NodeSubject subject) => subject.Intent.Argument("cpufreq.default_governor");

    /// <summary>The first and the last CPU of the machine and of each part of its profile, and those that the config sets singly.</summary>
    private static IEnumerable<string> Asked(NodeSubject subject)
    {
        var names = Names(subject).OrderBy(Number).ToList();
        var cpus = subject.Node.Layout?.Cpus;
        CpuSet[] parts = cpus is null ? [] : [cpus.Housekeeping, cpus.Network, cpus.Workload];
        var ends = parts
            .Select(part => names.Where(name => part.Contains(Number(name))))
            .Prepend(names)
            .SelectMany(part => part.Take(1).Concat(part.TakeLast(1)))
            .ToHashSet(StringComparer.Ordinal);
        return names.Where(name => ends.Contains(name) || Own(subject, name) is not null);
    }

    private static int Number(string policy) =>
        int.TryParse(policy["policy".Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1;

    private static IEnumerable<string> Names(NodeSubject subject) =>
        (subject.Folder(Policies) ?? []).Where(name => name.StartsWith("policy", StringComparison.Ordinal));

    private static string FileOf(string policy) => $"{Policies}/{policy}{File}";

    /// <param name="Wanted">Null where nobody asks for one.</param>
    /// <param name="IsSysfs">The machine config sets this CPU's by itself.</param>
    private sealed record Governor(string? Wanted, bool IsSysfs, FileContent Found);
}
