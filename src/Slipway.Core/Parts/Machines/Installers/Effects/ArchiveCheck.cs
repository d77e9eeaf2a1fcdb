using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;

namespace Slipway.Core.Installers.Effects;

/// <summary>Refuses installer archives that cannot be used: they are sent to nodes half-way through the run.</summary>
internal sealed class ArchiveCheck(IFacts latest) : IPreflightCheck
{
    public static ArchiveCheck For(RunContext run) => new(run.Facts);

    public Task RunAsync(CancellationToken cancellationToken)
    {
        if (latest.Local.Archives.FirstOrDefault(archive => archive.Value.Problem is not null) is { Key: { } path } archive)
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
}
