using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Doctor;

namespace Slipway.Core.Filter;

/// <summary>Whether a node's filter is what the spec wants, by what Talos and the agent say. Everything that is wrong, in words.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FilterJudge
{
    /// <summary>Missed this often, it is no coincidence.</summary>
    private const int Missed = 3;

    /// <summary>A status may be younger than the clock that it is judged by: both are read one after the other.</summary>
    private static readonly TimeSpan s_ahead = TimeSpan.FromMinutes(1);

    /// <summary>Image, service and agent, in this order; of the later ones nothing is said while an earlier one is missing.</summary>
    /// <param name="node">Whose NICs are to be guarded.</param>
    /// <param name="version">Required extension version; null for any.</param>
    /// <param name="status">The agent's status file.</param>
    /// <param name="now">By the clock that the agent writes by, which is the node's.</param>
    /// <returns>Empty when all is well.</returns>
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

        if (services.FirstOrDefault(service => service.Id == FilterExtension.Service) is not { State: "Running", Healthy: not false })
        {
            var found = services.FirstOrDefault(service => service.Id == FilterExtension.Service);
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

        return DescribeProblem(status, now, out var word) is { } unread
            ? [unread]
            : Agent(node, mode, extensions.First(extension => extension.Name == FilterExtension.Name), word!);
    }

    /// <summary>
    /// True if Talos will not start the agent again by itself: it was stopped, or its container could not be created. An agent that
    /// crashes is 'Waiting' for its restart instead.
    /// </summary>
    internal static bool NeedsStart(ServiceObservation service) =>
        service is { Id: FilterExtension.Service, State: "Finished" or "Failed" };

    /// <summary>Describes a defect of the booted image, which waiting cannot fix; null when the image is right.</summary>
    public static string? ImageProblem(ReleaseVersion? version, IReadOnlyList<ExtensionObservation> extensions) =>
        extensions.FirstOrDefault(extension => extension.Name == FilterExtension.Name) is not { } extension
            ? $"its image has no extension {FilterExtension.Name} "
                + $"(found: {(extensions.Count == 0 ? "none" : string.Join(", ", extensions.Select(other => other.Name)))})"
        : version is { } wanted && !FilterExtension.HasVersion(extension.Version, wanted)
            ? $"its image has {FilterExtension.Name} {extension.Version}, not {wanted}"
        : null;

    /// <summary>Describes an agent from before mode guard, which waiting cannot fix; null for any other.</summary>
    /// <remarks>Such agents carry the same version number, so only their refusal shows them.</remarks>
    internal static string? AgentTooOld(FilterStatus? status) =>
        status is { Config.LacksGuard: true }
            ? $"its agent is too old for mode guard and stays in mode {status.Mode.ToString().ToLowerInvariant()}: build the extension "
                + $"{FilterExtension.Name} anew and name an installer with it, or set xdp.mode to observe or enforce"
            : null;

    /// <summary>Why the status file does not count; null when it does.</summary>
    /// <param name="now">Null for a node that does not tell its time: then nobody knows whether the file is fresh.</param>
    public static string? DescribeProblem(FileContent file, DateTimeOffset? now, out FilterStatus? status)
    {
        status = file.Text is { } text ? FilterStatus.Read(text) : null;
        return file.Text is null ? file.Problem ?? $"its agent has not written {FilterExtension.StatusFile}"
            : status is null ? $"cannot read {FilterExtension.StatusFile}: the agent may have another version than slipway"
            : now is { } time ? Silence(status.WrittenAt, status.EverySeconds, time)
            : null;
    }

    /// <summary>Null while the agent writes as often as it means to. A date to come would keep a dead agent's last status fresh.</summary>
    public static string? Silence(DateTimeOffset writtenAt, int everySeconds, DateTimeOffset now)
    {
        var age = now - writtenAt;
        return age < -s_ahead
                ? string.Create(CultureInfo.InvariantCulture, $"the last status of the agent is dated {writtenAt:u}, which is yet to come")
            : age > TimeSpan.FromSeconds(Missed * Math.Max((long)everySeconds, 1))
                ? string.Create(
                    CultureInfo.InvariantCulture,
                    $"the last status of the agent is {age.TotalSeconds:N0} s old (expected every {everySeconds} s)"
                )
            : null;
    }

    /// <summary>Says why the agent does not work by its file, in this mode; null when it does.</summary>
    /// <param name="mode">Null for any.</param>
    internal static string? FindOtherSettings(FilterStatus status, FilterMode? mode) =>
        status switch
        {
            { Config.HasFile: false } => "the agent started without a configuration",
            { Config.Findings: [var finding, ..] } => $"the agent rejected its configuration: {finding}",
            _ when mode == FilterMode.Off => FindActivity(status),
            _ when mode is { } wanted && status.Mode != wanted => DescribeMode(status, wanted),
            _ => null,
        };

    /// <summary>Says why a filter is not off; null when it drops nothing and holds no slot.</summary>
    internal static string? FindActivity(FilterStatus status) =>
        status switch
        {
            { Mode: not FilterMode.Off } => DescribeMode(status, FilterMode.Off),
            _ when status.Interfaces?.FirstOrDefault(link => link.Attach != "none") is { } link => $"the filter is attached to {link.Name}",
            // An agent also reports mode off when the kernel refused its change, and the former filter still runs.
            _ => status.FindKernelProblem(),
        };

    internal static string SuggestRestart(NodeSpec node) =>
        $"'slipway logs {FilterExtension.Service} -n {node.Name}' shows why; "
        + $"'slipway service {node.Name} --restart {FilterExtension.Service}' restarts the agent";

    private static string DescribeMode(FilterStatus status, FilterMode wanted) =>
        $"the agent's mode is {status.Mode.ToString().ToLowerInvariant()}, not {wanted.ToString().ToLowerInvariant()}";

    /// <summary>Problems that a running agent reports.</summary>
    /// <param name="node">Whose NICs are to be guarded.</param>
    /// <param name="mode">Null for any.</param>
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

        // In front of the mode: they may say why it is another one.
        problems.AddRange((status.Problems ?? []).Where(problem => problem != status.FindAffinityProblem()));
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
