using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Checks;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Layouts;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses an image that a blank machine cannot run according to <see cref="ImageChecks"/>, and an image whose XDP filter is too old.
/// </summary>
internal static class ImageRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        Find(desired, observed, CheckOutcome.Fail).Concat(FindOldFilters(desired, observed));

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        Find(desired, observed, CheckOutcome.Warn).Select(doubt => $"{doubt}; {doubt.Hint}").Concat(FindMissingFirmware(desired, observed));

    private static IEnumerable<string> FindMissingFirmware(DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where seen is { Mode: NodeMode.Configured, Boot: not null }
        let subject = NodeSubjects.CreateWithoutIntent(desired, node, seen, CheckStages.BeforeChange)
        from extension in subject.UsedNics.SelectMany(nic => NicDriver.Find(nic.Driver)?.Extensions ?? []).Distinct()
        where !seen.Boot!.Extensions.Select(has => has.Name).Concat(subject.Image!.Extensions).Contains(extension.Split('/')[^1])
        select $"{node.Name}: its NIC runs without firmware; add {extension} to talos.extensions, and to an installer of your own";

    private static IEnumerable<ChangeRefusal> FindOldFilters(DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        where desired.Spec.Xdp.Quarantine && AgentConfigJson.IsWanted(desired.Spec, node)
        let image = NodeImage.Select(desired.Spec, node)
        let next = image.FilterVersion?.ToString() ?? observed.Nodes.GetValueOrDefault(node.Name)?.FilterVersion
        let update = image.CanUpBuild ? "remove xdp.version" : $"first run '{InstallerTag.Command}'"
        where ReleaseVersion.TryParse(next, out var version) && version < NodeQuarantine.OldestExtension
        select new ChangeRefusal(
            [node.Name],
            $"{FilterExtension.Name} {next} would refuse its configuration, because it cannot apply a rate limit to xdp.quarantine",
            $"{NodeQuarantine.OldestExtension} or later",
            next!,
            $"{update}, or remove xdp.quarantine until the node has a newer installer"
        );

    private static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed, CheckOutcome outcome) =>
        from node in desired.NodesInScope
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where seen is { Mode: NodeMode.Maintenance }
        let subject = NodeSubjects.CreateWithoutIntent(desired, node, seen, CheckStages.BlankMachine)
        from line in ImageChecks.All.SelectMany(check => check.Evaluate(subject))
        where line.Outcome == outcome
        select new ChangeRefusal([node.Name], $"{line with { Fix = null }}", line.Expected!, line.Got!, line.Fix!);
}
