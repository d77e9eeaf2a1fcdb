using Slipway.Core.Failures;
using Slipway.Talos.Api;

namespace Slipway.Talos.Adapters;

/// <content>Whether an installer runs.</content>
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
            await OrderAsync(connection => new LifecycleApi(connection).UpgradeAsync("", _ => { }, cancellationToken), cancellationToken);
            return false;
        }
        catch (SlipwayException error) when (error.Reason is FailureReason.NotYet or FailureReason.Rejected)
        {
            return error.Reason == FailureReason.NotYet;
        }
    }
}
