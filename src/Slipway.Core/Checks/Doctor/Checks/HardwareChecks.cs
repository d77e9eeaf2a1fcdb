using System.Globalization;
using Slipway.Core.Validators;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Checks of CPUs and memory, against the profile and against what a validator needs.</summary>
internal static class HardwareChecks
{
    private const string Cpus = "/sys/devices/system/cpu";
    private const string Online = $"{Cpus}/online";
    private const string Isolated = $"{Cpus}/isolated";
    private const string Meminfo = "/proc/meminfo";
    private const string Huge = "/sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages";
    private const string Gigantic = "/sys/kernel/mm/hugepages/hugepages-1048576kB/nr_hugepages";

    /// <summary>The 256 GB that Anza requires, minus what the firmware and the kernel reserve.</summary>
    private const long MinKib = 245_000_000;

    public static IReadOnlyList<Check> All { get; } =
    [
        new(
            "hardware.cpu",
            "proof of history needs fast SHA-256: without SHA extensions and AVX2 a validator falls behind",
            JudgeProcessor,
            CheckStages.Always
        ),
        new(
            "cpu.count",
            "kubelet does not start when the profile names missing CPUs, and the kernel rejects CPU masks with them",
            subject => [JudgeCpuCount(subject)],
            CheckStages.Always
        ),
        new(
            "cpu.layout",
            "interrupts and work assigned to a missing CPU are silently lost",
            JudgeCpuLayout,
            CheckStages.Always,
            // Maintenance mode cannot read files, but it can list the folders cpu0, cpu1 and so on.
            folders: subject => subject.Node.Layout?.Cpus is not null && subject.Stage == CheckStages.BlankMachine ? [Cpus] : [],
            files: subject =>
                subject.Node.Layout?.Cpus is not { } cpus ? []
                : IsolationCounts(subject, cpus) ? [Online, Isolated]
                : [Online]
        ),
        GovernorCheck.Definition,
        NumaCheck.Definition,
        new(
            "hardware.memory",
            "with less than 256 GB the validator runs out of memory when the accounts index grows",
            subject => [JudgeMemory(subject)],
            files: subject => subject.IsValidator ? [Meminfo] : []
        ),
        new(
            "memory.hugepages",
            "Firedancer does not start without huge pages, and Agave's AF_XDP becomes slower",
            JudgeHugepages,
            // Also check before the pages are configured: a machine that reserves all its memory cannot boot.
            CheckStages.Always,
            files: subject => subject.Runs ? [Huge, Gigantic] : []
        ),
    ];

    /// <summary>Checks that the CPU has the features and threads that a validator needs.</summary>
    private static IEnumerable<Verdict> JudgeProcessor(NodeSubject subject)
    {
        if (!subject.IsValidator)
        {
            return [NotApplicable("no validator on this node")];
        }

        if (subject.Detail.Processor is not { } processor)
        {
            // Maintenance mode reports the CPU only from Talos 1.13 on.
            return [subject.Runs ? Unknown("the node does not report its CPUs") : NotApplicable("not reported yet; it is checked later")];
        }

        var flags = ValidatorHardware.CpuFlags.Select(flag => JudgeFlag(subject, processor, flag));
        return subject.Runs || subject.Stage == CheckStages.BlankMachine ? flags.Append(JudgeThreads(subject, processor)) : flags;
    }

    private static Verdict JudgeFlag(NodeSubject subject, ProcessorObservation processor, string flag)
    {
        if (processor.Flags.Contains(flag))
        {
            return Pass(flag, flag, flag);
        }

        // Only warn for a node that already has its profile, so that it does not block a run that repairs the cluster.
        var hasProfile = subject.Stage == CheckStages.BeforeChange && NodeSubjects.Create(subject.Node, subject.Seen).IsValidator;
        return PassIf(
            false,
            flag,
            $"not supported by {processor.Model}",
            "use another machine, or remove the node's profile; give a virtual machine the CPU type 'host'",
            flag,
            hasProfile ? Outcome.Warning : Outcome.Failed
        );
    }

    private static Verdict JudgeThreads(NodeSubject subject, ProcessorObservation processor)
    {
        const int Min = ValidatorHardware.MinThreads;
        var own = ValidatorPod.OwnCpus(subject.Node);
        return PassIf(
            processor.Count >= Min && own is 0 or >= Min,
            $"{Min} threads or more",
            own == 0 ? $"{processor.Count}, {processor.Model}" : $"{own} of {processor.Count} for the validator, {processor.Model}",
            processor.Count > Min
                ? ValidatorHardware.SuggestMoreThreads(subject.Node)
                : "use a machine with at least 16 cores of two threads each",
            "threads",
            Outcome.Warning
        );
    }

    /// <summary>Compares the profile's CPUs with the firmware's CPU count, which is available before any config is sent.</summary>
    private static Verdict JudgeCpuCount(NodeSubject subject)
    {
        if (subject.Node.Layout?.Cpus is not { } cpus)
        {
            return NotApplicable("the node's profile has no CPU layout");
        }

        if (subject.Seen.Threads is not { } threads)
        {
            return NotApplicable("the firmware does not report the number of CPUs");
        }

        var last = cpus.All.Cpus[^1];
        return PassIf(
            last < threads,
            $"CPU {last}",
            $"CPUs 0-{threads - 1}",
            "correct the CPUs of the profile, or create a separate profile for this machine"
        );
    }

    /// <summary>Checks that the profile's CPUs are online, and isolated if the profile asks for it.</summary>
    private static IEnumerable<Verdict> JudgeCpuLayout(NodeSubject subject)
    {
        if (subject.Node.Layout?.Cpus is not { } cpus)
        {
            yield return NotApplicable("the node's profile has no CPU layout");
            yield break;
        }

        if (subject.Stage == CheckStages.BlankMachine)
        {
            yield return subject.Folder(Cpus) is { } names
                ? CheckCpusExist(cpus, CpuSet.Named(names))
                : NotApplicable("not available in maintenance mode before Talos 1.13; see cpu.count instead", "online");
            yield break;
        }

        yield return JudgeList(subject, Online, "online", online => CheckCpusExist(cpus, online));
        if (IsolationCounts(subject, cpus))
        {
            yield return JudgeList(subject, Isolated, "isolated", isolated =>
                PassIf(
                    isolated.Equals(cpus.Workload),
                    $"{cpus.Workload}",
                    isolated.Count == 0 ? "none" : $"{isolated}",
                    "isolcpus= must be on the kernel command line: upgrade the node to an image that includes it",
                    "isolated"
                )
            );
        }
    }

    /// <summary>
    /// True if CPU isolation should be checked: the profile asks for full isolation and the node is in service. Before that, a run may
    /// still have to apply the kernel arguments.
    /// </summary>
    private static bool IsolationCounts(NodeSubject subject, CpuLayoutSpec cpus) => cpus.Isolation == CpuIsolation.Full && subject.Runs;

    private static Verdict CheckCpusExist(CpuLayoutSpec cpus, CpuSet there)
    {
        var missing = cpus.All.Except(there);
        var noun = missing.Count == 1 ? "CPU" : "CPUs";
        return PassIf(
            missing.Count == 0,
            $"{cpus.All}",
            missing.Count == 0 ? $"{there}" : $"{there}: no {noun} {missing}",
            "correct the profile's CPUs, or enable them in the firmware",
            "online"
        );
    }

    private static Verdict JudgeList(NodeSubject subject, string path, string of, Func<CpuSet, Verdict> judge) =>
        subject.File(path) switch
        {
            { Text: "" } => judge(CpuSet.Empty),
            { Text: { } text } when CpuSet.TryParse(text, out var cpus) => judge(cpus),
            { Text: { } text } => NotApplicable($"{path} contains '{text}'", of),
            _ => subject.Unread(path, NotApplicable($"{path} does not exist", of)),
        };

    /// <summary>Checks that the node has enough memory for the accounts index.</summary>
    private static Verdict JudgeMemory(NodeSubject subject)
    {
        if (!subject.IsValidator)
        {
            return NotApplicable("no validator on this node");
        }

        if (subject.File(Meminfo) is not { Text: { } text })
        {
            return subject.Unread(Meminfo, Unknown("not reported by the kernel"));
        }

        var line = text.Split('\n').FirstOrDefault(line => line.StartsWith("MemTotal:", StringComparison.Ordinal)) ?? "";
        var kib =
            line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) is [_, var number, ..]
            && long.TryParse(number, CultureInfo.InvariantCulture, out var value)
                ? value
                : 0;
        return PassIf(
            kib >= MinKib,
            "256 GB or more",
            string.Create(CultureInfo.InvariantCulture, $"{kib / 1024 / 1024} GiB"),
            "add memory",
            otherwise: Outcome.Warning
        );
    }

    /// <summary>Checks the huge pages that kernel arguments request, or that the validator client needs.</summary>
    private static IEnumerable<Verdict> JudgeHugepages(NodeSubject subject)
    {
        var totalMib = subject.Node.Layout?.HugePages?.TotalMib ?? 0;
        if (totalMib > 0 && subject.Detail.MemoryMib is { } memory)
        {
            yield return PassIf(
                totalMib < memory,
                $"less than {memory / 1024} GiB",
                $"{totalMib / 1024} GiB",
                "reduce the huge pages in the profile, or add memory",
                "total"
            );
        }

        if (!subject.Runs)
        {
            yield break;
        }

        var wanted = WantedPages(subject.Intent.KernelArguments);
        yield return CheckPageCount(subject, "2M", Huge, wanted.GetValueOrDefault("2M"));
        yield return CheckPageCount(subject, "1G", Gigantic, wanted.GetValueOrDefault("1G"));
    }

    private static Verdict CheckPageCount(NodeSubject subject, string size, string path, long requested)
    {
        var expected = requested > 0 ? $"{requested}" : "any number";
        if (!long.TryParse(subject.File(path).Text, CultureInfo.InvariantCulture, out var pages))
        {
            const string Unsupported = "the CPU or kernel does not support pages of this size";
            return subject.Unread(path, PassIf(requested == 0, expected, Unsupported, "remove the argument, or use another machine", size));
        }

        if (requested > 0)
        {
            const string Fix = "the boot argument is missing, or there was not enough contiguous memory: check /proc/cmdline, then reboot";
            return PassIf(pages >= requested, expected, $"{pages}", Fix, size);
        }

        var client = subject.Node.Client;
        if (ClientBuild.ForClient(client).HugePages is not null || (client == ValidatorClient.AgaveXdp && size == "2M"))
        {
            var fix = subject.ChooseFix(
                $"set the number of pages as hugepages.{size}i in the profile {subject.Node.Profile}, then run 'slipway up'",
                "add hugepagesz= and hugepages= to the image's kernel arguments"
            );
            return PassIf(pages > 0, "some", $"{pages}", fix, size, Outcome.Warning);
        }

        return Pass(expected, $"{pages}", size);
    }

    /// <summary>
    /// Returns the requested page count for each size. <c>hugepages=</c> applies to the preceding <c>hugepagesz=</c>, or else to the
    /// default size.
    /// </summary>
    private static Dictionary<string, long> WantedPages(IReadOnlyList<string> arguments)
    {
        var wanted = new Dictionary<string, long>(StringComparer.Ordinal);
        var size = arguments.LastOrDefault(argument => argument.StartsWith("default_hugepagesz=", StringComparison.Ordinal))?.Split('=')[1]
            ?? "2M";
        foreach (var argument in arguments)
        {
            if (argument.StartsWith("hugepagesz=", StringComparison.Ordinal))
            {
                size = argument.Split('=')[1];
            }
            else if (
                argument.StartsWith("hugepages=", StringComparison.Ordinal)
                && long.TryParse(argument.Split('=')[1], CultureInfo.InvariantCulture, out var pages)
            )
            {
                wanted[size.ToUpperInvariant()] = pages;
            }
        }

        return wanted;
    }
}
