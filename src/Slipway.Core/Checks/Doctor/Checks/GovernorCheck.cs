using System.Globalization;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>
/// Checks the frequency governor on a sample of CPUs. One kernel argument sets it for all, and each CPU costs an API call.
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
            files: subject => SamplePolicies(subject).Select(FileOf)
        );

    private static Verdict Judge(NodeSubject subject)
    {
        if (!IsWanted(subject))
        {
            return NotApplicable("no governor is configured");
        }

        var governors = SamplePolicies(subject)
            .Select(name => ReadGovernor(subject, name))
            .Where(governor => governor.Wanted is not null)
            .ToList();
        if (governors.Count == 0)
        {
            return NotApplicable("the kernel cannot control CPU frequencies on this machine (normal for virtual machines)");
        }

        if (governors.FirstOrDefault(governor => governor.Found.Text is null) is { Found.Problem: { } problem })
        {
            return Unknown($"{Policies}: {problem}");
        }

        var wrong = governors.Where(governor => governor.Found.Text != governor.Wanted).ToList();
        var total = ListPolicies(subject).Count();
        var sampleNote = governors.Count < total ? $" checked (of {total} CPUs)" : "";
        var expected = Summarize(governors.Select(governor => governor.Wanted), governors.Count);
        if (wrong.Count == 0)
        {
            return Pass(expected, expected + sampleNote);
        }

        var found = Summarize(wrong.Select(governor => governor.Found.Text), governors.Count) + sampleNote;
        if (wrong.Exists(governor => governor.IsSysfs))
        {
            return Fail(expected, found, "Talos writes machine.sysfs only at boot: reboot the node");
        }

        var wanted = wrong[0].Wanted;
        var argument = $"cpufreq.default_governor={wanted}";
        if (Argument(subject) is null)
        {
            return Warn(expected, found, $"set cpus.governor: {wanted} in the node's profile; it adds the kernel argument {argument}");
        }

        return Fail(
            expected,
            found,
            subject.SuggestWantedImage() ?? $"boot the node with the kernel argument {argument}, and check its firmware's power settings"
        );
    }

    private static bool IsWanted(NodeSubject subject) =>
        subject.IsValidator
        || Argument(subject) is not null
        || subject.Intent.Sysfs.Any(setting => setting.Path.EndsWith(File, StringComparison.Ordinal));

    /// <summary>Reads the wanted and the active governor of a CPU. A per-CPU value in sysfs overrides the global kernel argument.</summary>
    private static Governor ReadGovernor(NodeSubject subject, string policy)
    {
        var sysfs = FindSysfsValue(subject, policy);
        var recommended = subject.IsValidator ? "performance" : null;
        return new Governor(sysfs ?? Argument(subject) ?? recommended, IsSysfs: sysfs is not null, subject.File(FileOf(policy)));
    }

    private static string? FindSysfsValue(NodeSubject subject, string policy)
    {
        string[] paths = [FileOf(policy), $"/sys/devices/system/cpu/cpu{Number(policy)}/cpufreq{File}"];
        return subject.Intent.Sysfs.LastOrDefault(setting => paths.Contains(setting.Path))?.Value;
    }

    private static string Summarize(IEnumerable<string?> governors, int all) =>
        string.Join(
            ", ",
            governors
                .GroupBy(governor => governor)
                .Select(group => group.Count() == all ? $"{group.Key} on all {all}" : $"{group.Key} on {group.Count()} of {all}")
        );

    private static string? Argument(NodeSubject subject) => subject.Intent.Argument("cpufreq.default_governor");

    /// <summary>
    /// Chooses the CPUs to check: the first and last CPU of the machine and of each CPU set in its profile, and every CPU that has its own
    /// sysfs setting.
    /// </summary>
    private static IEnumerable<string> SamplePolicies(NodeSubject subject)
    {
        var names = ListPolicies(subject).OrderBy(Number).ToList();
        var cpus = subject.Node.Layout?.Cpus;
        CpuSet[] parts = cpus is null ? [] : [cpus.Housekeeping, cpus.Network, cpus.Workload];
        var ends = parts
            .Select(part => names.Where(name => part.Contains(Number(name))))
            .Prepend(names)
            .SelectMany(part => part.Take(1).Concat(part.TakeLast(1)))
            .ToHashSet(StringComparer.Ordinal);
        return names.Where(name => ends.Contains(name) || FindSysfsValue(subject, name) is not null);
    }

    private static int Number(string policy) =>
        int.TryParse(policy["policy".Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1;

    private static IEnumerable<string> ListPolicies(NodeSubject subject) =>
        (subject.Folder(Policies) ?? []).Where(name => name.StartsWith("policy", StringComparison.Ordinal));

    private static string FileOf(string policy) => $"{Policies}/{policy}{File}";

    /// <param name="Wanted">Null if any governor is acceptable.</param>
    /// <param name="IsSysfs">True if machine.sysfs sets the governor of this CPU.</param>
    private sealed record Governor(string? Wanted, bool IsSysfs, FileContent Found);
}
