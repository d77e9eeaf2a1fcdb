using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules.Profiles;

/// <summary>The CPU sets of a profile do not contradict each other, its client, or the kernel of Talos.</summary>
internal sealed class CpuLayoutRule : ISpecRule
{
    public void Check(SpecValue root, SpecFindings findings)
    {
        foreach (var (name, profile) in root.Find("profiles")?.Entries ?? new Dictionary<string, SpecValue>())
        {
            if (profile.Find("cpus") is not { } cpus)
            {
                continue;
            }

            CheckOverlap(cpus, findings);
            CheckIsolation(name, profile, cpus, findings);
            CheckValidatorCpus(name, profile, cpus, findings);
            CheckTickless(root, profile, cpus, findings);
        }
    }

    private static void CheckOverlap(SpecValue cpus, SpecFindings findings)
    {
        (string Key, string What)[] sets = [("housekeeping", "housekeeping"), ("network", "network"), ("workload", "workload")];
        for (var i = 0; i < sets.Length; i++)
        {
            for (var j = i + 1; j < sets.Length; j++)
            {
                if (
                    Set(cpus, sets[i].Key) is { } first
                    && cpus.Find(sets[j].Key) is { } at
                    && first.Intersect(CpuSet.Parse(at.Text)) is { Count: > 0 } both
                    // Network CPUs that are the housekeeping CPUs are the same as none named.
                    && !(sets[j].Key == "network" && first.Equals(CpuSet.Parse(at.Text)))
                )
                {
                    findings.Error(
                        at,
                        $"{(both.Count == 1 ? "CPU" : "CPUs")} {both} {(both.Count == 1 ? "is" : "are")} in both "
                            + $"{sets[i].What} and {sets[j].What}",
                        "each CPU in one set",
                        sets[j].Key == "network" ? "without 'network', the housekeeping CPUs serve the NIC" : null
                    );
                }
            }
        }
    }

    private static void CheckIsolation(string name, SpecValue profile, SpecValue cpus, SpecFindings findings)
    {
        var isolation = cpus.Find("isolation");
        if (Set(cpus, "workload") is { } workload && workload.Contains(0))
        {
            findings.Warning(
                cpus.Find("workload")!,
                "CPU 0 is a workload CPU, but the kernel uses it for timers and interrupts",
                "CPU 0 as a housekeeping CPU"
            );
        }

        var client = ValidatorClients.Named(profile.TextOf("client") ?? name);
        if (isolation?.Text == "full" && client is not (ValidatorClient.Firedancer or ValidatorClient.None))
        {
            findings.Warning(
                isolation,
                $"with full isolation the scheduler does not balance the workload CPUs: most threads of {client.Text()} would "
                    + $"run on one CPU",
                "interrupts, or none"
            );
        }
    }

    private static void CheckValidatorCpus(string name, SpecValue profile, SpecValue cpus, SpecFindings findings)
    {
        var wholeCores = cpus.BooleanOf("wholeCores") is true;
        if (
            ValidatorClients.Named(profile.TextOf("client") ?? name) != ValidatorClient.None
            && Set(cpus, "workload") is { } workload
            && ValidatorCpus.Count(workload, wholeCores) == 0
        )
        {
            findings.Warning(
                cpus.Find("workload")!,
                "the validator gets no exclusive CPU: other pods, such as Cilium's, need one core of the workload CPUs",
                $"at least {ValidatorCpus.LeastWorkload(wholeCores)} workload CPUs",
                "with fewer, the validator shares all CPUs with everything else on the node"
            );
        }
    }

    /// <summary>siderolabs/pkgs, kernel/build/config-amd64: neither NO_HZ_FULL nor RCU_NOCB_CPU is set.</summary>
    private static void CheckTickless(SpecValue root, SpecValue profile, SpecValue cpus, SpecFindings findings)
    {
        if (cpus.BooleanOf("tickless") is not true)
        {
            return;
        }

        var tickless = cpus.Find("tickless")!;
        if (
            (
                profile.Find("installer")
                ?? profile.Find("installerArchive")
                ?? root.Find("talos", "installer")
                ?? root.Find("talos", "installerArchive")
            )
            is null
        )
        {
            findings.Error(
                tickless,
                "Talos' kernel is built without nohz_full and rcu_nocbs, so both arguments would have no effect",
                "false",
                "this needs a custom installer with a custom kernel"
            );
        }
        else
        {
            findings.Warning(
                tickless,
                "nohz_full and rcu_nocbs need a custom kernel; Talos' own is built without them",
                "an installer with such a kernel",
                "after booting, check /sys/devices/system/cpu/nohz_full"
            );
        }
    }

    private static CpuSet? Set(SpecValue cpus, string key) => cpus.TextOf(key) is { } text ? CpuSet.Parse(text) : null;
}
