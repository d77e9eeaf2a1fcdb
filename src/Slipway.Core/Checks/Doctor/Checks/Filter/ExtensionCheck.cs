using Slipway.Core.Filter;

namespace Slipway.Core.Doctor.Checks.Filter;

/// <summary>The system extension with the filter is in the image, and its service runs.</summary>
internal sealed class ExtensionCheck : NodeCheck
{
    public override string Id => "xdp.extension";

    public override string Why => "the extension is part of the installed image; without it no packets are filtered";

    public override IEnumerable<string> Files(NodeSubject subject) => subject.WantsFilter ? [FilterExtension.StatusFile] : [];

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (!subject.WantsFilter)
        {
            yield return NotApplicable("the filter is not enabled for this node");
            yield break;
        }

        var extension = subject.Detail.Extensions.FirstOrDefault(extension => extension.Name == FilterExtension.Name);
        yield return Result(
            extension is not null,
            FilterExtension.Name,
            extension is null ? List(subject) : $"{FilterExtension.Name} {extension.Version}",
            "build an installer with the extension, then upgrade the node to it"
        );
        if (extension is not null && subject.Spec?.Xdp.Version is { } wanted)
        {
            yield return Result(
                FilterExtension.HasVersion(extension.Version, wanted),
                wanted.ToString(),
                extension.Version,
                "upgrade the node to an installer with that version",
                "version"
            );
        }

        var service = subject.Detail.Services.FirstOrDefault(service => service.Id == FilterExtension.Service);
        yield return Result(
            service is { State: "Running", Healthy: not false },
            "Running",
            service is null ? "no such service"
                : service.Healthy == false ? $"{service.State}, not healthy: {service.Message}"
                : service.State,
            service is null
                ? "the service is part of the extension"
                : $"check 'talosctl -n {subject.Node.Address} logs {FilterExtension.Service}'",
            FilterExtension.Service
        );
        if (extension is not null && service is not null)
        {
            yield return Describe(subject, extension);
            if (subject.File(FilterExtension.StatusFile).Text is { } text && FilterStatus.Read(text)?.Stake is { } stake)
            {
                yield return Stake(stake);
            }
        }
    }

    /// <summary>
    /// An agent that does not find its own node in the table takes it for another cluster's, and limits no stranger by it.
    /// </summary>
    private CheckLine Stake(FilterStake stake) =>
        Result(
            stake.HasNode,
            "this node is in the stake table",
            stake switch
            {
                { HasNode: true } => "this node is in the stake table",
                { AgeSeconds: null } => "the stake source has not answered yet, so unknown senders are not limited",
                _ => "this node is not in the stake table, so unknown senders are not limited",
            },
            "start the validator, or add this node's address to the stake list; 'slipway xdp status' shows the state of the source",
            "stake",
            CheckOutcome.Warn
        );

    /// <summary>Describes the agent's status; its age is not checked if the node does not report its time.</summary>
    private CheckLine Describe(NodeSubject subject, ExtensionObservation extension)
    {
        var file = subject.File(FilterExtension.StatusFile);
        if (file.Problem is { } unread)
        {
            return Unknown($"{FilterExtension.StatusFile}: {unread}", "agent");
        }

        var problems = FilterJudge.DescribeProblem(file, subject.Detail.Clock?.Local, out var status) is { } silent
            ? [silent]
            : FilterJudge.Agent(subject.Node, subject.Spec?.Xdp.Mode, extension, status!);
        return Result(
            problems.Count == 0,
            "attached, as reported by the agent",
            problems.Count == 0 ? status!.Mode.ToString().ToLowerInvariant() : string.Join("; ", problems),
            "'slipway xdp status' shows all details",
            "agent"
        );
    }

    private static string List(NodeSubject subject) =>
        subject.Detail.Extensions.Count == 0
            ? "no extension"
            : string.Join(", ", subject.Detail.Extensions.Select(extension => extension.Name));
}
