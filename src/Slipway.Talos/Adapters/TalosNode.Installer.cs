using Slipway.Core.Failures;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Adapters;

/// <content>The installer of Talos 1.13 and later.</content>
internal sealed partial class TalosNode
{
    /// <summary>
    /// Returns true if an installer is running. No resource reports this, so the method sends an upgrade request without an image. Talos
    /// takes the installer lock before validating, so the error shows whether the lock is held (internal/app/lifecycle/lifecycle.go,
    /// Upgrade).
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

    /// <summary>
    /// Runs the installer. Talos uses the same status code for "an installer is running" and for permanent errors, such as on a node in a
    /// container, so the message text distinguishes them.
    /// </summary>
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
