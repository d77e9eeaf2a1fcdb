namespace Slipway.Core.Rollouts;

/// <summary>
/// The steps that recover from a failed image. Each one edits the spec, because the next 'up' would otherwise install that image again.
/// </summary>
internal static class ImageFixes
{
    public static ManualStep.EditSpec SetInstaller(string node) => new(node, "talos.installer", null);

    public static ManualStep.EditSpec SetVersion(NodeSpec node, ReleaseVersion version) =>
        new(node.Talos is null ? null : node.Name, "talos.version", version.ToString());

    public static NextStep Correct(string node, string edit = "correct the installer or the profile in the spec") =>
        NextStep.Do(SetInstaller(node), $"{edit}, then run", AdvisedCommand.Up);

    public static NextStep RollBack(string node) =>
        NextStep.Do(
            SetInstaller(node),
            "or put the previous image back into the spec, and boot it with",
            AdvisedCommand.Rollback.With("--boot", node)
        );

    public static NextStep CorrectOrRollBack(string node) => Correct(node).Or(RollBack(node));

    /// <summary>Returns the advice for a node that has not responded since it rebooted into a new image.</summary>
    public static NextStep AfterLostBoot(string node) =>
        NextStep.Do(
            SetInstaller(node),
            "check the machine's console. If the new image hangs, correct the image in the spec and choose the previous system in the "
                + "boot menu (see docs/reference/upgrades.md#an-image-that-does-not-boot). Then run the same command to continue"
        );

    /// <summary>Prefixes a step that would reinstall a failed image with the advice to correct the image first.</summary>
    public static NextStep CorrectFirst(string node, NextStep step) =>
        NextStep
            .Do(SetInstaller(node), $"the last upgrade of {node} failed: if the image was the cause, first correct it in the spec")
            .Append($"; after that: {step}");

    /// <summary>Returns the advice for keeping a node on the previous system that it is running again.</summary>
    /// <param name="nodes">All observed nodes. Those that already run a newer minor version cannot be downgraded.</param>
    public static NextStep KeepRunning(NodeSpec node, ReleaseVersion? running, ReleaseVersion wanted, IEnumerable<NodeObservation> nodes)
    {
        var edit = running is null || running == wanted ? SetInstaller(node.Name) : SetVersion(node, running);
        var upgraded = nodes
            .Where(other => other.Talos?.Minor > running?.Minor)
            .Select(other => other.Name)
            .Order(StringComparer.Ordinal)
            .ToList();
        var keepUpgraded =
            node.Talos is null && upgraded.Count > 0
                ? $" and move the new talos settings to nodes[].talos of the upgraded nodes ({string.Join(", ", upgraded)})"
                : "";
        return NextStep.Do(edit, $"to stay on the old image, restore it in the spec{keepUpgraded}, then run", AdvisedCommand.Up);
    }
}
