using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about profiles: their names, CPUs, kernel arguments and NICs.</summary>
internal static class ProfileRules
{
    /// <summary>
    /// The kernel arguments that could override slab_nomerge or pti=on, without which Talos refuses to boot (pkg/kernel/kspp/kspp.go).
    /// </summary>
    private static readonly string[] s_mandatory = ["pti", "nopti", "slab_nomerge", "slab_merge", "slub_merge", "slub_nomerge"];

    private static readonly Dictionary<string, string> s_derived = new()
    {
        ["isolcpus"] = "cpus.isolation",
        ["irqaffinity"] = "cpus.housekeeping and cpus.network",
        ["nohz_full"] = "cpus.tickless",
        ["rcu_nocbs"] = "cpus.tickless",
        ["cpufreq.default_governor"] = "cpus.governor",
        ["amd_pstate"] = "cpus.frequencyDriver",
        ["intel_pstate"] = "cpus.frequencyDriver",
        ["processor.max_cstate"] = "cpus.shallowIdle",
        ["intel_idle.max_cstate"] = "cpus.shallowIdle",
        ["hugepagesz"] = "hugepages",
        ["hugepages"] = "hugepages",
        ["default_hugepagesz"] = "hugepages",
    };

    /// <summary>Warns of a profile without the huge pages that its client needs. Huge pages are hard to allocate after boot.</summary>
    public static IEnumerable<Diagnostic> CheckHugePages(ClusterSpec spec, string file) =>
        from node in spec.Nodes.DistinctBy(node => node.Profile)
        let build = ClientBuild.ForClient(node.Client)
        where build.HugePages is not null && node.Layout?.HugePages is null or { Gigantic: 0, Huge: 0 }
        let example = $"{{1Gi: {build.HugePages!.Gigantic}, 2Mi: {build.HugePages.Huge}}}"
        select Diagnostic.ForFile(file, $"{build.Title} needs huge pages, and this profile reserves none", $"a size such as {example}") with
        {
            Severity = Severity.Warning,
            Path = $"profiles.{node.Profile}.hugepages",
            Hint = $"under profiles, give '{node.Profile}' the keys 'client: {node.Client.Text()}' and 'hugepages', if the memory allows",
        };

    /// <summary>
    /// Checks that each node's profile is declared or is the name of a client. A typo would leave a validator without its settings.
    /// </summary>
    public static void CheckNames(SpecValue root, SpecFindings findings)
    {
        var declared = root.Find("profiles")?.Entries ?? new Dictionary<string, SpecValue>();
        List<string> known = [.. declared.Keys, .. ValidatorClients.Names];
        foreach (
            var profile in root.ItemsOf("nodes")
                .Select(node => node.Find("profile"))
                .OfType<SpecValue>()
                .Where(profile => !known.Contains(profile.Text))
        )
        {
            var similar = DidYouMean.Suggest(profile.Text, known);
            var message = $"the profile '{profile.Text}' does not exist, so it has no effect";
            var expected = $"a name under profiles, or {string.Join(", ", ValidatorClients.Names.SkipLast(1))}";
            var hint = similar is null ? null : $"did you mean '{similar}'?";
            // An unknown profile is an error only if the spec declares profiles. Otherwise the name may be meant as a plain label.
            if (declared.Count > 0)
            {
                findings.Error(profile, message, expected, hint);
            }
            else
            {
                findings.Warning(profile, message, expected, hint);
            }
        }
    }

    /// <summary>Checks that a profile's CPU sets are consistent with each other, with its client and with Talos' kernel.</summary>
    public static void CheckCpuLayout(SpecValue root, SpecFindings findings)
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
        Check("housekeeping", "network");
        Check("housekeeping", "workload");
        Check("network", "workload");

        void Check(string firstKey, string secondKey)
        {
            if (Set(cpus, firstKey) is not { } first || cpus.Find(secondKey) is not { } at)
            {
                return;
            }

            var second = CpuSet.Parse(at.Text);
            var both = first.Intersect(second);
            var isNetwork = secondKey == "network";

            // The network CPUs may equal the housekeeping CPUs, because that is the default.
            if (both.Count == 0 || (isNetwork && first.Equals(second)))
            {
                return;
            }

            var subject = both.Count == 1 ? $"CPU {both} is" : $"CPUs {both} are";
            var hint = isNetwork ? "without 'network', the housekeeping CPUs serve the NIC" : null;
            findings.Error(at, $"{subject} in both {firstKey} and {secondKey}", "each CPU in one set", hint);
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
        else if (
            cpus.IntegerOf("forOtherPods") is > 0 and var others
            && Set(cpus, "workload") is { } all
            && ValidatorCpus.Count(all, wholeCores, others) == 0
        )
        {
            findings.Error(
                cpus.Find("forOtherPods")!,
                $"this leaves the validator none of the {all.Count} workload CPUs",
                $"at most {Math.Max(0, all.Count - ValidatorCpus.LeastWorkload(wholeCores))}"
            );
        }
    }

    /// <summary>
    /// Checks that 'tickless' comes with a custom installer. Talos' kernel has neither NO_HZ_FULL nor RCU_NOCB_CPU (siderolabs/pkgs,
    /// kernel/build/config-amd64).
    /// </summary>
    private static void CheckTickless(SpecValue root, SpecValue profile, SpecValue cpus, SpecFindings findings)
    {
        if (cpus.BooleanOf("tickless") is not true)
        {
            return;
        }

        var tickless = cpus.Find("tickless")!;
        if (!VersionRules.NamesInstaller(profile) && !VersionRules.NamesInstaller(root.Find("talos")))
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

    public static SpecValue? FindProfile(SpecValue root, SpecValue node) =>
        node.TextOf("profile") is { } name ? root.Find("profiles")?.Entries.GetValueOrDefault(name) : null;

    private static CpuSet? Set(SpecValue cpus, string key) => cpus.TextOf(key) is { } text ? CpuSet.Parse(text) : null;

    /// <summary>
    /// Checks that custom kernel arguments neither override those that Talos needs to boot nor duplicate those derived from the layout.
    /// Image builders regroup arguments with the same name, so Slipway cannot control which duplicate the kernel applies.
    /// </summary>
    public static void CheckKernelArguments(SpecValue root, SpecFindings findings)
    {
        foreach (var profile in root.Find("profiles")?.Entries.Values ?? [])
        {
            Check(profile, _ => true);
        }

        // An imported node may list arguments such as isolcpus itself. They are allowed unless its profile has the section that derives
        // them.
        foreach (var node in root.ItemsOf("nodes"))
        {
            Check(node.Find("talos"), section => FindProfile(root, node)?.Find(section) is not null);
        }

        void Check(SpecValue? owner, Func<string, bool> isLeftTo)
        {
            var seen = new HashSet<string>(StringComparer.Ordinal);
            foreach (var argument in owner?.ItemsOf("kernelArgs") ?? [])
            {
                CheckArgument(argument, isLeftTo, findings);
                if (!seen.Add(argument.Text))
                {
                    findings.Error(argument, $"duplicate argument '{argument.Text}'", "each argument once");
                }
            }
        }
    }

    public static bool IsMandatory(string argument) => s_mandatory.Contains(PlainName(argument));

    /// <summary>Returns the profile section from which the argument is derived: <c>cpus</c>, <c>hugepages</c> or null.</summary>
    public static string? FindSection(string argument) => s_derived.GetValueOrDefault(PlainName(argument))?.Split('.')[0];

    /// <summary>
    /// Returns the argument's name with underscores for dashes, which the kernel treats alike (kernel/params.c, dash2underscore).
    /// </summary>
    private static string PlainName(string argument) => argument.Split('=')[0].Replace('-', '_');

    /// <param name="isLeftTo">
    /// Returns true if Slipway derives the kernel arguments of the given profile section, so the spec must not list them itself.
    /// </param>
    private static void CheckArgument(SpecValue argument, Func<string, bool> isLeftTo, SpecFindings findings)
    {
        var name = argument.Text.Split('=')[0];
        if (IsMandatory(name))
        {
            findings.Error(
                argument,
                $"Talos needs its own arguments pti=on and slab_nomerge; '{argument.Text}' would override one of them",
                "neither of them here",
                "remove the argument"
            );
        }
        else if (FindSection(name) is { } section && isLeftTo(section))
        {
            var source = section == "hugepages" ? "the hugepages section" : "the CPU layout";
            findings.Error(argument, $"{name} is set by {source}", $"{s_derived[PlainName(name)]} of the profile");
        }
        else if (argument.Text == "mitigations=off")
        {
            findings.Warning(
                argument,
                "mitigations=off disables protection against all known CPU vulnerabilities (except pti=on, which Talos needs)",
                "no such argument",
                "no Solana client recommends it"
            );
        }
    }

    /// <summary>Checks that a node with NIC settings has an interface, and that each of a profile's queues has a CPU.</summary>
    public static void CheckNicLayout(SpecValue root, SpecFindings findings)
    {
        foreach (var node in root.ItemsOf("nodes"))
        {
            if (node.Find("profile") is { } profile && FindProfile(root, node)?.Find("nic") is not null && node.Find("interface") is null)
            {
                findings.Error(
                    profile,
                    $"the profile {profile.Text} has NIC settings, but the node has no interface",
                    "interface.name",
                    "'slipway init' shows each node's links"
                );
            }
        }

        foreach (var profile in root.Find("profiles")?.Entries.Values ?? [])
        {
            var networkCpus = profile.TextOf("cpus", "network") ?? profile.TextOf("cpus", "housekeeping");
            if (profile.Find("nic", "queues") is not { } queues || networkCpus is null)
            {
                continue;
            }

            var cpus = CpuSet.Parse(networkCpus);
            if (queues.IntegerOf() > cpus.Count)
            {
                findings.Warning(
                    queues,
                    $"{queues.Text} queues for {cpus.Count} network {(cpus.Count == 1 ? "CPU" : "CPUs")} ({cpus}): some CPUs "
                        + $"would handle more than one queue",
                    $"at most {cpus.Count}"
                );
            }
        }
    }
}
