using Slipway.Core.Doctor;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Layouts;
using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about the XDP filter.</summary>
internal static class FilterRules
{
    /// <summary>How many times per second the filter refills a token bucket: CONFIG_HZ of Talos' kernel.</summary>
    private const int Ticks = 250;

    /// <summary>
    /// The shortest plausible prefix length for a network in xdp.known, such as that of a shred feed. No feed provider owns a larger
    /// network.
    /// </summary>
    private const int WidestFeed = 8;

    /// <summary>
    /// The first Cilium version that retries with multi-buffer support when a driver rejects a large MTU (cilium PR 41967).
    /// </summary>
    private static readonly ReleaseVersion s_loadsWithFragments = new(1, 19, 0);

    /// <summary>
    /// Checks that Cilium and the filter do not compete for the NIC's only XDP hook. Cilium 1.16 to 1.19 has no XDP dispatcher to share the
    /// hook. With native acceleration, its agent crashes if the hook is occupied; with best-effort, the first program to attach keeps the
    /// hook.
    /// </summary>
    public static void CheckXdpHook(SpecValue root, SpecFindings findings)
    {
        var acceleration = root.Find("cilium", "acceleration");
        var filter = root.TextOf("xdp", "mode") is { } mode && mode != "off";
        if (acceleration?.Text == "native" && filter)
        {
            findings.Error(
                acceleration,
                "Cilium's native acceleration and Slipway's XDP filter cannot share a NIC",
                "acceleration: disabled, or xdp mode: off",
                "services also work without acceleration"
            );
        }
        else if (acceleration?.Text == "best-effort" && filter)
        {
            findings.Warning(
                acceleration,
                "with best-effort Cilium may use the NIC's XDP hook, which prevents Slipway's XDP filter from attaching",
                "acceleration: disabled"
            );
        }

        var mtu = root.Find("network") is { } network && network.Find("mtu") is { } value ? value.IntegerOf() : 9000;
        var cilium = root.TextOf("cilium", "version") is { } version ? ReleaseVersion.Parse(version) : CiliumSpec.DefaultVersion;
        if (acceleration?.Text == "native" && mtu > NicDriver.SafeMtuWithoutFragments && cilium < s_loadsWithFragments)
        {
            findings.Warning(
                acceleration,
                $"Cilium {cilium.Line} cannot load XDP at MTU {mtu} on most NICs; with 'native' its agent would not start "
                    + $"(cilium issue 35426)",
                "acceleration: disabled or best-effort"
            );
        }
    }

    /// <summary>Checks that an enabled filter is compatible with the validators that it protects.</summary>
    public static IEnumerable<Diagnostic> CheckValidators(ClusterSpec spec, string file) =>
        spec.Xdp.Mode == FilterMode.Off
            ? []
            : [.. CheckAnyValidator(spec, file), .. CheckOwnRpc(spec, file), .. CheckFiredancer(spec, file)];

    /// <summary>Warns if a local stake source uses a different port than the RPC of the spec's validators.</summary>
    private static IEnumerable<Diagnostic> CheckOwnRpc(ClusterSpec spec, string file)
    {
        var port = spec.Policies.Rpc.First;
        if (spec.Xdp.Stake?.Rpc is { IsLoopback: true } rpc && rpc.Port != port && spec.Validators.Count > 0)
        {
            yield return Warn(
                spec,
                file,
                "xdp.stake",
                $"no validator in the spec listens at {rpc.Authority}, so staked senders get no priority",
                $"the validators listen on port {port}"
            );
        }
    }

    /// <summary>Warns of a Firedancer node without an interface, where the agent would occupy the XDP slot of every NIC.</summary>
    private static IEnumerable<Diagnostic> CheckFiredancer(ClusterSpec spec, string file) =>
        from node in ValidatorNodes.Find(spec)
        where node is { Client: ValidatorClient.Firedancer, Interface: null, Layout: null or { XdpSlot: null } }
        select Warn(
            spec,
            file,
            "xdp.mode",
            $"the XDP filter occupies the XDP slot of every NIC of {node.Name}, so Firedancer cannot start there",
            "give the node an 'interface'; the filter then leaves the slot free"
        );

    /// <summary>Warns if the filter is enabled but no node is a validator, because only validator nodes get the filter.</summary>
    private static IEnumerable<Diagnostic> CheckAnyValidator(ClusterSpec spec, string file)
    {
        if (ValidatorNodes.Find(spec).Count == 0)
        {
            const string message = "no node is marked as a validator, so no node gets the XDP filter";
            yield return Diagnostic.ForFile(file, message, $"a worker with `profile: {ValidatorNodes.SuggestProfile(spec)}`") with
            {
                Severity = Severity.Warning,
                Path = "xdp.mode",
            };
        }
    }

    /// <summary>
    /// Checks xdp.quarantine. A node that cannot use the quarantine gets only a warning, because it is still protected: it drops the excess
    /// packets instead.
    /// </summary>
    public static IEnumerable<Diagnostic> CheckQuarantine(ClusterSpec spec, string file)
    {
        const string key = "xdp.quarantine";
        if (!spec.Xdp.Quarantine)
        {
            yield break;
        }

        if (spec.Xdp.Version is { } version && version < NodeQuarantine.OldestExtension)
        {
            var canUpBuild = ValidatorNodes.Find(spec).All(node => NodeImage.Select(spec, node).CanUpBuild);
            var build = canUpBuild ? "" : $", and run '{InstallerTag.Command}'";
            var hint = $"set xdp.version to {FilterExtension.Version}{build}";
            yield return Warn(spec, file, key, $"the extension {version} cannot rate limit the quarantine", hint) with
            {
                Severity = Severity.Error,
            };
        }

        if (spec.Xdp.Mode is FilterMode.Off or FilterMode.Observe)
        {
            yield return Warn(
                spec,
                file,
                key,
                "nothing is quarantined while the XDP filter is off or only observes",
                "set xdp.mode: guard"
            );
        }

        foreach (var names in ValidatorNodes.Find(spec).GroupBy(NodeQuarantine.FindObstacle, node => node.Name))
        {
            if (names.Key is var (reason, hint))
            {
                yield return Warn(
                    spec,
                    file,
                    key,
                    $"excess packets from unknown senders are dropped instead of quarantined on {ShortList.Names([.. names], 3)}: "
                        + $"{reason}",
                    hint
                );
            }
        }
    }

    public static IEnumerable<Diagnostic> CheckMarks(ClusterSpec spec, string file)
    {
        const string key = "xdp.marks";
        if (spec.Xdp.Marks is not { } marks)
        {
            yield break;
        }

        if (spec.Xdp.Mode == FilterMode.Off)
        {
            yield return Warn(spec, file, key, "no packet is marked while the XDP filter is off", "set xdp.mode to observe or guard");
        }

        List<string> atTc = [.. ValidatorNodes.Find(spec).Where(node => XdpSlots.Choose(node) == XdpSlots.Tcx).Select(node => node.Name)];
        if (atTc.Count > 0)
        {
            var message = $"no packet is marked on {ShortList.Names(atTc, 3)}, where the filter runs at the tc hook";
            yield return Warn(spec, file, key, message, "remove 'xdpSlot: tcx' from the profile, or xdp.marks");
        }
    }

    private static Diagnostic Warn(ClusterSpec spec, string file, string key, string message, string hint) =>
        Diagnostic.ForFile(file, message, hint: hint) with
        {
            Line = spec.Places.GetValueOrDefault(key).Line,
            Column = spec.Places.GetValueOrDefault(key).Column,
            Severity = Severity.Warning,
            Path = key,
        };

    public static void CheckKnown(SpecValue root, SpecFindings findings)
    {
        var denied = SpecNetworks.Read(root.Find("policies", "denyCIDRs")).Select(entry => entry.Cidr).ToList();
        foreach (var (at, known) in SpecNetworks.Read(root.Find("xdp", "known")))
        {
            foreach (var ban in denied.Where(ban => ban.Contains(known)).Take(1))
            {
                findings.Error(at, $"{known} is within {ban} in policies.denyCIDRs", "a network that is either known or denied");
            }

            if (known.Prefix < WidestFeed)
            {
                findings.Warning(
                    at,
                    $"{known} is so large that a flood from spoofed addresses would count as known, and use up the rate limits of real "
                        + "nodes",
                    "only the networks of your feeds",
                    "to raise the rate limits of all unknown senders, set xdp.limits.unknown"
                );
            }
        }
    }

    public static void CheckLimits(SpecValue root, SpecFindings findings)
    {
        if (root.Find("xdp", "limits") is not { } limits)
        {
            return;
        }

        var groups = (limits.Find("roles")?.Entries.Values ?? [])
            .Prepend(limits)
            .SelectMany(level => level.Entries.Where(entry => entry.Key != "roles").Select(entry => entry.Value));
        foreach (var group in groups)
        {
            if (Number(group.Find("total"), "packetsPerSecond") is { } total && Number(group.Find("source"), "packetsPerSecond") > total)
            {
                findings.Warning(
                    group.Find("source")!,
                    $"one sender can never reach this rate limit: all senders together get {total} packets per second",
                    "a total that is at least the rate limit of one source"
                );
            }

            foreach (var bucket in group.Entries.Values)
            {
                if (Number(bucket, "burst") is { } burst && Number(bucket, "packetsPerSecond") is { } rate && rate > burst * Ticks)
                {
                    findings.Error(
                        bucket.Find("burst")!,
                        $"a burst of {burst} allows only {burst * Ticks} packets per second, not {rate}: the bucket is refilled {Ticks} "
                            + "times per second",
                        $"at least {(rate + Ticks - 1) / Ticks}"
                    );
                }
            }
        }

        // A rate limit of 'none' has no keys.
        static int? Number(SpecValue? bucket, string key) => bucket?.Entries.GetValueOrDefault(key)?.IntegerOf();
    }
}
