using Slipway.Core.Filter;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Checks of the XDP filter.</summary>
internal static class FilterChecks
{
    public const string Id = "xdp.extension";

    private const string UpgradeImage = $"upgrade the node to an image with the current extension {FilterExtension.Name}";
    private const string AgentSettings = $"the file {FilterExtension.ConfigFile} of the ExtensionServiceConfig {FilterExtension.Name}";

    public static IReadOnlyList<Check> All { get; } =
    [
        new(Id, "only a running XDP filter protects the node against floods", JudgeExtension, files: subject =>
            subject.WantsFilter || subject.Seen.HasFilterExtension ? [FilterExtension.StatusFile] : []
        ),
    ];

    /// <summary>Checks that the image has the filter's system extension, and that its service runs.</summary>
    private static IEnumerable<Verdict> JudgeExtension(NodeSubject subject)
    {
        if (!subject.WantsFilter)
        {
            // If a config patch configures the agent directly, the filter is not expected to be off.
            var isOff = subject.Seen.HasFilterExtension && !subject.Intent.ExtensionServices.Contains(FilterExtension.Name);
            yield return isOff ? JudgeOff(subject) : NotApplicable("the filter is not enabled for this node");

            var isValidator = subject.Spec is not null && ValidatorNodes.Contains(subject.Node);
            var protection = FilterProtection.Decide(subject.Seen);
            if (isValidator && subject.Stage != CheckStages.AfterRun && protection.State == FilterState.Off)
            {
                yield return JudgeProtection(subject, protection);
            }

            yield break;
        }

        var extension = subject.Detail.Extensions.FirstOrDefault(extension => extension.Name == FilterExtension.Name);
        yield return PassIf(
            extension is not null,
            FilterExtension.Name,
            extension is null ? ListExtensions(subject) : $"{FilterExtension.Name} {extension.Version}",
            subject.SuggestWantedImage() ?? SuggestRebuild(subject)
        );
        if (extension is not null && subject.Spec?.Xdp.Version is { } wanted)
        {
            yield return PassIf(
                FilterExtension.HasVersion(extension.Version, wanted),
                wanted.ToString(),
                extension.Version,
                "upgrade the node to an installer with that version",
                "version"
            );
        }

        if (extension is not null && FilterExtension.IsOutdated(extension.Version))
        {
            var current = $"{FilterExtension.Version}, which comes with this slipway";
            yield return Warn(current, extension.Version, SuggestRebuild(subject), "release");
        }

        var service = subject.Detail.Services.FirstOrDefault(service => service.Id == FilterExtension.Service);
        yield return PassIf(
            service is { State: "Running", Healthy: not false },
            "Running",
            service is null ? "no such service"
                : service.Healthy == false ? $"{service.State}, not healthy: {service.Message}"
                : service.State,
            service switch
            {
                null => subject.SuggestWantedImage() ?? SuggestRebuild(subject),
                { State: "Finished" } => $"run '{subject.SuggestServiceCommand(FilterExtension.Service, "start")}'",
                _ => $"check 'talosctl -n {subject.Node.Address} logs {FilterExtension.Service}'",
            },
            FilterExtension.Service
        );
        if (extension is null || service is null || FilterJudge.NeedsStart(service))
        {
            yield break;
        }

        yield return JudgeAgent(subject, extension);
        if (subject.File(FilterExtension.StatusFile).Text is { } text && FilterStatus.Read(text) is { } status)
        {
            foreach (var verdict in CheckAgentStatus(subject, status))
            {
                yield return verdict;
            }
        }
    }

    private static IEnumerable<Verdict> CheckAgentStatus(NodeSubject subject, FilterStatus status)
    {
        if (UnparsedPacketDetector.Find(status) is { } blind)
        {
            var fix = subject.Spec is { } spec
                ? UnparsedPacketDetector.SuggestFix(FilterProtection.SuggestUpgrade(spec, subject.Node))
                : $"{UpgradeImage}. Without a reboot, or if the filter is up to date, set \"slot\": \"tcx\" for each entry of "
                    + $"\"interfaces\" in {AgentSettings}";
            yield return Fail("the filter reads the packets of its links", blind, fix, "packets");
        }

        if (status.FindAffinityProblem() is { } unmoved)
        {
            var fix = subject.ChooseFix("change the profile, then run 'slipway up'", $"change the CPUs in {AgentSettings}");
            yield return Warn("the NIC's interrupts on cpus.network", unmoved, fix, "interrupts");
        }

        // A run reports an unprotected node among its warnings, and JudgeAgent reports a stale status.
        var protection = status.DecideProtection(subject.Detail.Clock?.Local);
        if (subject.Stage != CheckStages.AfterRun && protection.State != FilterState.Unknown)
        {
            yield return JudgeProtection(subject, protection);
        }

        if (status.Summarize() is { HasStakeSource: true } agent)
        {
            yield return JudgeStake(subject, agent);
        }

        // An agent that counts packets but records no observation is an older version, without the protocol-aware rate limits.
        if (status is { Mode: FilterMode.Enforce, Counters.Count: > 0, Observation: null })
        {
            yield return Warn(
                "the rate limits that 'slipway xdp limits' lists",
                "an older agent, whose rate limits drop legitimate repair requests",
                SuggestRebuild(subject),
                "limits"
            );
        }
    }

    /// <summary>Checks that a disabled filter is really off. The agent runs on every node whose image includes it.</summary>
    private static Verdict JudgeOff(NodeSubject subject)
    {
        const string expected = "off, as reported by the agent";
        var silence = FilterJudge.DescribeProblem(subject.File(FilterExtension.StatusFile), subject.Detail.Clock?.Local, out var status);
        // A filter stays attached after its agent exits, so use the last status regardless of its age.
        if (status is null)
        {
            return Unknown(silence, "agent");
        }

        var fix = subject.Spec?.Xdp.Mode == FilterMode.Off ? "run 'slipway xdp mode off'" : SuggestRebuild(subject);
        return FilterJudge.FindActivity(status) switch
        {
            null => Pass(expected, "off", "agent"),
            var found when status.Summarize().MayDrop => Fail(expected, found, SuggestConfiguring(subject), "agent"),
            var found => Warn(expected, found, fix, "agent"),
        };
    }

    private static Verdict JudgeProtection(NodeSubject subject, FilterProtection protection)
    {
        var withoutSpec = protection.NeedsUpgrade ? UpgradeImage : $"set the mode guard in {AgentSettings}";
        var fix = subject.Spec is { } spec ? protection.WithStep(spec, subject.Node).Fix : withoutSpec;
        return PassIf(protection.DropsFloods, "protecting", $"{protection}", fix, "protection", Outcome.Warning);
    }

    /// <summary>Checks that the stake source gives the agent a usable table.</summary>
    private static Verdict JudgeStake(NodeSubject subject, FilterAgentObservation agent)
    {
        const string expected = "this node is in the stake table";
        return PassIf(
            agent.StakeProblem is null,
            expected,
            agent.StakeProblem is { } problem ? $"{problem}, so staked senders have no priority" : expected,
            $"start the validator, or add this node's address to the stake list; '{SuggestStatus(subject)}' shows the state of the source",
            "stake",
            Outcome.Warning
        );
    }

    /// <summary>
    /// Checks that the agent reports the filter as attached, in the expected mode. The age of the status is checked only if the node
    /// reports its time.
    /// </summary>
    private static Verdict JudgeAgent(NodeSubject subject, ExtensionObservation extension)
    {
        var file = subject.File(FilterExtension.StatusFile);
        if (file.Problem is { } unread)
        {
            return Unknown($"{FilterExtension.StatusFile}: {unread}", "agent");
        }

        FilterMode? mode = subject.Spec is { } spec ? FilterJudge.ExpectMode(spec.Xdp, extension.Version) : null;
        var problems = FilterJudge.DescribeProblem(file, subject.Detail.Clock?.Local, out var status) is { } silent
            ? [silent]
            : FilterJudge.Agent(subject.Node, mode, extension, status!);
        return PassIf(
            problems.Count == 0,
            "attached, as reported by the agent",
            problems.Count == 0 ? status!.Mode.ToString().ToLowerInvariant() : string.Join("; ", problems),
            status?.Config is { HasFile: false } ? SuggestConfiguring(subject) : $"'{SuggestStatus(subject)}' shows all details",
            "agent"
        );
    }

    private static string SuggestRebuild(NodeSubject subject) =>
        subject.Spec is { } spec ? $"{FilterProtection.SuggestUpgrade(spec, subject.Node)}" : UpgradeImage;

    private static string SuggestConfiguring(NodeSubject subject) =>
        subject.ChooseFix("run 'slipway up'", $"set the filter's mode in {AgentSettings}");

    private static string SuggestStatus(NodeSubject subject) =>
        subject.ChooseFix("slipway xdp status", $"talosctl -n {subject.Node.Address} read {FilterExtension.StatusFile}");

    private static string ListExtensions(NodeSubject subject) =>
        subject.Detail.Extensions.Count == 0
            ? "no extension"
            : string.Join(", ", subject.Detail.Extensions.Select(extension => extension.Name));
}
