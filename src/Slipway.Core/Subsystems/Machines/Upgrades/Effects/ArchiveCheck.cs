using Slipway.Core.Installers;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>
/// Rejects installers that are outdated, unusable or cannot be built here, so that the run does not fail halfway. Only nodes that the plan
/// installs or upgrades need their archives, because the daemon's pod or a colleague's checkout may have none.
/// </summary>
/// <param name="approved">The approved plan; null if the run is not limited to one.</param>
/// <param name="wipes">
/// True if the operator is about to wipe nodes. These nodes need their archives too, because the install that follows may be planned
/// separately.
/// </param>
internal sealed class ArchiveCheck(DesiredState desired, IFacts latest, IInstallerBuilder? builder, Plan? approved, bool wipes)
    : IPreflightCheck
{
    public static ArchiveCheck For(RunContext run, bool wipes) =>
        new(run.Wanted, run.Facts, run.Ports.Installers, run.Approved, wipes && run.Ports.Leader is null);

    /// <exception cref="SlipwayException">Preflight: this process cannot build installers.</exception>
    public static IInstallerBuilder RequireBuilder(IInstallerBuilder? builder, NodeImage image) =>
        builder
        ?? throw new SlipwayException(FailureReason.Preflight, $"the installer {image.Name} is not built yet, and the daemon builds none")
        {
            Step = new NextStep("on a machine with Docker or Podman, run", AdvisedCommand.Up),
        };

    public Task PreviewAsync(Plan plan, CancellationToken cancellationToken) => CheckAsync(plan);

    public Task RunAsync(CancellationToken cancellationToken) => CheckAsync(approved);

    private Task CheckAsync(Plan? plan)
    {
        if (InstallerTag.FindOutdated(desired.Spec, desired.ActiveNodes).FirstOrDefault() is { } outdated)
        {
            throw new SlipwayException(FailureReason.Preflight, outdated)
            {
                Expected = "an installer with all that the spec asks for",
                Hint = $"run '{InstallerTag.Command}' again",
            };
        }

        var receivers = plan?.Actions.Where(NeedsInstaller).Select(action => action.Node).ToHashSet();
        foreach (var node in desired.ActiveNodes.Where(node => receivers?.Contains(node.Name) != false))
        {
            ThrowIfUnusable(NodeImage.Select(desired.Spec, node));
        }

        var builds = plan?.Actions.Where(action => action.Phase == PhaseIds.Installers)
            ?? InstallerPlanner.Plan(desired, latest.Snapshot());
        foreach (var build in builds)
        {
            var image = NodeImage.Select(desired.Spec, InstallerPlanner.FindNode(desired.Spec, build));
            RequireBuilder(builder, image).Check(desired.Spec, image);
        }

        return Task.CompletedTask;
    }

    private bool NeedsInstaller(PlannedAction action) => action.Cost >= ActionCost.Install || (wipes && action.Phase == PhaseIds.Reset);

    private void ThrowIfUnusable(NodeImage image)
    {
        if (image.Archive is { } path && latest.Local.Archives.GetValueOrDefault(path)?.Problem is { } problem)
        {
            throw new SlipwayException(FailureReason.Preflight, $"the installer archive {path}: {problem}")
            {
                Expected = "an installer image as .tar file",
                Found = problem,
                Hint = "create it with 'slipway extension installer'; paths in 'installerArchive' are relative to cluster.yaml",
            };
        }
    }
}
