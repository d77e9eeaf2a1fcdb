namespace Slipway.Core.Installers.Effects;

/// <summary>Refuses installers that are outdated or cannot be used: nodes get them half-way through the run.</summary>
/// <param name="needsArchives">False for a run that installs nothing: a pod or a colleague's checkout has no archives.</param>
internal sealed class ArchiveCheck(DesiredState desired, IFacts latest, bool needsArchives = true) : IPreflightCheck
{
    /// <param name="wipes">True before a wipe: the installation that follows may have a plan of its own.</param>
    public static ArchiveCheck For(RunContext run, bool wipes) =>
        new(run.Wanted, run.Facts, (wipes && run.Ports.Leader is null) || run.Approved is null || Installs(run.Approved));

    public Task PreviewAsync(Plan plan, CancellationToken cancellationToken) =>
        new ArchiveCheck(desired, latest, Installs(plan)).RunAsync(cancellationToken);

    public Task RunAsync(CancellationToken cancellationToken)
    {
        if (InstallerTag.FindOutdated(desired.Spec, desired.ActiveNodes).FirstOrDefault() is { } outdated)
        {
            throw new SlipwayException(FailureReason.Preflight, outdated)
            {
                Expected = "an installer with all that the spec asks for",
                Hint = $"run '{InstallerTag.Command}' again",
            };
        }

        if (
            needsArchives && latest.Local.Archives.FirstOrDefault(archive => archive.Value.Problem is not null) is { Key: { } path } archive
        )
        {
            throw new SlipwayException(FailureReason.Preflight, $"the installer archive {path}: {archive.Value.Problem}")
            {
                Expected = "an installer image as .tar file",
                Found = archive.Value.Problem,
                Hint = "create it with 'slipway extension installer'; paths in 'installerArchive' are relative to cluster.yaml",
            };
        }

        return Task.CompletedTask;
    }

    private static bool Installs(Plan plan) => plan.Actions.Any(action => action.Cost >= ActionCost.Install);
}
