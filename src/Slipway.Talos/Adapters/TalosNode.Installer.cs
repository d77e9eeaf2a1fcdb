using Slipway.Core.Failures;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Adapters;

/// <content>The installer of Talos 1.13 and later.</content>
internal sealed partial class TalosNode
{
    /// <summary>
    /// No resource tells. But Talos takes the installer's lock before it reads a request, so one without an image is refused either as
    /// invalid or because the lock is held (internal/app/lifecycle/lifecycle.go, Upgrade).
    /// </summary>
    public async Task<bool> RunsInstallerAsync(CancellationToken cancellationToken)
    {
        try
        {
            await OrderAsync(connection => InstallAsync(connection, "", _ => { }, cancellationToken), cancellationToken);
            return false;
        }
        catch (SlipwayException error) when (error.Reason is FailureReason.NotYet or FailureReason.Rejected)
        {
            return error.Reason == FailureReason.NotYet;
        }
    }

    /// <summary>Talos has one code for "an installer runs" and for refusals that last, such as that of a node in a container.</summary>
    private static async Task InstallAsync(
        TalosConnection connection,
        string image,
        Action<string> progress,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await new LifecycleApi(connection).UpgradeAsync(image, progress, cancellationToken);
        }
        catch (SlipwayException error)
            when (error.Reason == FailureReason.NotYet
                && !$"{error.Message} {error.Found}".Contains("in progress", StringComparison.Ordinal)
            )
        {
            throw new SlipwayException(FailureReason.Rejected, error.Message, error) { Node = error.Node, Found = error.Found };
        }
    }
}
