using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Doctor;

namespace Slipway.Core.Filter;

/// <summary>Compares a node's filter, as Talos and the agent report it, with the spec.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FilterJudge
{
    /// <summary>The number of write intervals without an update after which a status is stale.</summary>
    private const int MaxMissedWrites = 3;

    /// <summary>
    /// How far a status may be dated after the node's clock reading. It can be slightly newer, because the two are read separately.
    /// </summary>
    private static readonly TimeSpan s_maxTimeAhead = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Checks the image, the service and the agent in that order, and returns the problems of the first check that fails.
    /// </summary>
    /// <param name="node">The node whose NICs the filter must protect.</param>
    /// <param name="version">Required extension version; null for any.</param>
    /// <param name="status">The agent's status file.</param>
    /// <param name="now">The current time on the node's clock, which the agent uses for its timestamps.</param>
    /// <returns>An empty list if there are no problems.</returns>
    public static IReadOnlyList<string> Problems(
        NodeSpec node,
        FilterMode mode,
        ReleaseVersion? version,
        IReadOnlyList<ExtensionObservation> extensions,
        IReadOnlyList<ServiceObservation> services,
        FileContent status,
        DateTimeOffset now
    )
    {
        if (ImageProblem(version, extensions) is { } missing)
        {
            return [missing];
        }

        var found = services.FirstOrDefault(service => service.Id == FilterExtension.Service);
        if (found is not { State: "Running", Healthy: not false })
        {
            return
            [
                found switch
                {
                    null => $"service {FilterExtension.Service} is missing",
                    { State: "Finished" } => $"{FilterExtension.Service} is stopped",
                    _ => $"{FilterExtension.Service} is {found.State}{(found.Healthy == false ? ", not healthy" : "")}: {found.Message}",
                },
            ];
        }

        return DescribeProblem(status, now, out var parsed) is { } unread
            ? [unread]
            : Agent(node, mode, extensions.First(extension => extension.Name == FilterExtension.Name), parsed!);
    }

    /// <summary>
    /// True if Talos will not start the agent again by itself: it was stopped, or its container could not be created. An agent that
    /// crashes is 'Waiting' for its restart instead.
    /// </summary>
    internal static bool NeedsStart(ServiceObservation service) =>
        service is { Id: FilterExtension.Service, State: "Finished" or "Failed" };

    /// <summary>
    /// Returns the mode that an agent of this version will run in. Agents before 0.7.0 fall back to observe mode if there is no stake
    /// source.
    /// </summary>
    internal static FilterMode ExpectMode(XdpSpec wanted, string? version) =>
        wanted is { Mode: not FilterMode.Off, Stake: null } && FilterProtection.NeedsStakeTable(version) ? FilterMode.Observe : wanted.Mode;

    /// <summary>Describes a defect of the booted image, which waiting cannot fix; null when the image is right.</summary>
    public static string? ImageProblem(ReleaseVersion? version, IReadOnlyList<ExtensionObservation> extensions)
    {
        if (extensions.FirstOrDefault(extension => extension.Name == FilterExtension.Name) is not { } filter)
        {
            var found = extensions.Select(extension => extension.Name).DefaultIfEmpty("none");
            return $"its image has no extension {FilterExtension.Name} (found: {string.Join(", ", found)})";
        }

        if (version is { } wanted && !FilterExtension.HasVersion(filter.Version, wanted))
        {
            return $"its image has {FilterExtension.Name} {filter.Version}, not {wanted}";
        }

        return null;
    }

    /// <summary>Returns a message if the agent is too old to support guard mode, which waiting cannot fix; otherwise null.</summary>
    /// <remarks>
    /// These agents have the same version number as newer agents, so they can be recognized only by their rejection of the mode.
    /// </remarks>
    internal static string? AgentTooOld(FilterStatus? status) =>
        status is { Config.LacksGuard: true }
            ? $"its agent is too old for mode guard and stays in mode {status.Mode.ToString().ToLowerInvariant()}: build the extension "
                + $"{FilterExtension.Name} anew and name an installer with it, or set xdp.mode to observe or enforce"
            : null;

    /// <summary>Returns why the status file is missing, invalid or stale; null if it is usable.</summary>
    /// <param name="now">The node's time. If it is null, the age of the file is not checked.</param>
    public static string? DescribeProblem(FileContent file, DateTimeOffset? now, out FilterStatus? status)
    {
        if (file.Text is null)
        {
            status = null;
            return file.Problem ?? $"its agent has not written {FilterExtension.StatusFile}";
        }

        status = FilterStatus.Read(file.Text);
        if (status is null)
        {
            return $"cannot read {FilterExtension.StatusFile}: the agent may have another version than slipway";
        }

        return now is { } time ? Silence(status.WrittenAt, status.EverySeconds, time) : null;
    }

    /// <summary>Returns why a status is stale, or null. Future dates are rejected, because they would hide a dead agent.</summary>
    public static string? Silence(DateTimeOffset writtenAt, int everySeconds, DateTimeOffset now)
    {
        var age = now - writtenAt;
        if (age < -s_maxTimeAhead)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"the last status of the agent is dated {writtenAt:u}, which is yet to come"
            );
        }

        if (age > TimeSpan.FromSeconds(MaxMissedWrites * Math.Max((long)everySeconds, 1)))
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"the last status of the agent is {age.TotalSeconds:N0} s old (expected every {everySeconds} s)"
            );
        }

        return null;
    }

    /// <summary>Returns why the agent is not running with its config file or in this mode, or null.</summary>
    /// <param name="mode">The expected mode; null accepts any mode.</param>
    internal static string? FindOtherSettings(FilterStatus status, FilterMode? mode) =>
        status switch
        {
            { Config.HasFile: false } => "the agent started without a configuration",
            { Config.Findings: [var finding, ..] } => $"the agent rejected its configuration: {finding}",
            _ when mode == FilterMode.Off => FindActivity(status),
            _ when status.Problems?.Any(FilterStatus.IsFallback) == true => null,
            _ when mode is { } wanted && status.Mode != wanted => DescribeMode(status, wanted),
            _ => null,
        };

    /// <summary>Returns why the filter is not fully off; null if it drops nothing and occupies no XDP slot.</summary>
    internal static string? FindActivity(FilterStatus status) =>
        status switch
        {
            { Mode: not FilterMode.Off } => DescribeMode(status, FilterMode.Off),
            _ when status.Interfaces?.FirstOrDefault(link => link.Attach != "none") is { } link => $"the filter is attached to {link.Name}",
            // Check for kernel errors too: an agent reports mode off even if the kernel rejected the change and the previous filter still
            // runs.
            _ => status.FindKernelProblem(),
        };

    internal static string SuggestRestart(NodeSpec node) =>
        $"'slipway logs {FilterExtension.Service} -n {node.Name}' shows why; "
        + $"'slipway service {node.Name} --restart {FilterExtension.Service}' restarts the agent";

    private static string DescribeMode(FilterStatus status, FilterMode wanted) =>
        $"the agent's mode is {status.Mode.ToString().ToLowerInvariant()}, not {wanted.ToString().ToLowerInvariant()}";

    /// <summary>Returns the problems in the status of a running agent.</summary>
    /// <param name="node">The node whose NICs the filter must protect.</param>
    /// <param name="mode">The expected mode; null accepts any mode.</param>
    public static IReadOnlyList<string> Agent(NodeSpec node, FilterMode? mode, ExtensionObservation extension, FilterStatus status)
    {
        var problems = new List<string>();
        if (AgentTooOld(status) is { } tooOld)
        {
            problems.Add(tooOld);
        }

        if (status.Version != extension.Version)
        {
            problems.Add($"the running agent has version {status.Version}, but the image has {extension.Version}");
        }

        // List the agent's own problems first, because they may explain a wrong mode.
        problems.AddRange(
            (status.Problems ?? []).Where(problem => problem != status.FindAffinityProblem() && !FilterStatus.IsFallback(problem))
        );
        if (FindOtherSettings(status, mode) is { } other)
        {
            problems.Add(other);
        }

        problems.AddRange(
            status
                .Guarded.Where(link => !link.IsAsWanted)
                .Select(link =>
                    link.Attach == "none"
                        ? $"the filter is not attached to {link.Name}: {link.Why}"
                        : $"the filter is attached to {link.Name} by {link.Attach}, not by XDP: {link.Why}; "
                            + "'slipway doctor' checks driver and firmware; to accept that, write 'xdpSlot: tcx' in the node's profile"
                )
        );
        if (status.Guarded.Count == 0)
        {
            problems.Add("the filter is not attached to any interface");
        }
        else if (status.FindUnguarded(node) is { Count: > 0 } open)
        {
            problems.Add($"the filter is not attached to {string.Join(", ", open)}");
        }

        if (status.HeartbeatStale)
        {
            problems.Add("the filter lost contact with its agent and passes unknown senders");
        }

        return problems;
    }
}
