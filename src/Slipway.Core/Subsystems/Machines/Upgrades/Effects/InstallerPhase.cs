using Slipway.Core.Installers;
using Slipway.Core.Installers.Effects;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Builds installers. It precedes all changes to the cluster, so a failed build leaves nothing half done.</summary>
internal sealed class InstallerPhase(IInstallerBuilder? builder, LocalFacts local, DesiredState desired, EffectRecorder effects) : Phase
{
    public const string Title = "Build installers";

    public static InstallerPhase For(RunContext run) => new(run.Ports.Installers, LocalFacts.For(run), run.Wanted, run.Effects);

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        return Task.CompletedTask;
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            await effects.EffectAsync(action, () => BuildAsync(InstallerPlanner.FindNode(desired.Spec, action), cancellationToken));
            local.Observe();
        }
    }

    private async Task BuildAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var image = NodeImage.Select(desired.Spec, node);
        await ArchiveCheck.RequireBuilder(builder, image).BuildAsync(desired.Spec, image, cancellationToken);
        if (InstallerArchives.FindProblem(image.Archive!, desired.Spec, node) is { } problem)
        {
            throw new SlipwayException(FailureReason.Rejected, $"the imager wrote an unusable installer to {image.Archive}")
            {
                Expected = $"an installer for Talos {image.Talos}",
                Found = problem,
                Hint = $"use Docker, Podman or the imager of Talos {image.Talos}, then run the same command again",
            };
        }
    }
}
