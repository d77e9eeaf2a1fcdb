using System.ComponentModel;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Refusals.Effects;

namespace Slipway.Core.Operating;

/// <summary>'slipway etcd restore'.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RestoreOperation
{
    /// <param name="dead">The names of nodes that are permanently gone.</param>
    public static Operation Create(EtcdSnapshot snapshot, IReadOnlyCollection<string> dead) => Create(new RestoreRequest(snapshot, dead));

    internal static Operation Create(RestoreRequest request, Action<EtcdRestore>? onPrepared = null) =>
        async (readOnly, cancellationToken) =>
        {
            if (!File.Exists(readOnly.Desired.SecretsPath))
            {
                throw new SlipwayException(
                    FailureReason.Unsafe,
                    $"{readOnly.Desired.Spec.SecretsFile} does not exist, and a restore requires it"
                )
                {
                    Expected = "the secrets of the cluster that is restored",
                    Found = "no such file",
                    Step = MissingSecrets.Step.After("nothing was changed"),
                };
            }

            var restore = await EtcdRestore.PrepareAsync(readOnly, request, cancellationToken);
            onPrepared?.Invoke(restore);
            var installs = restore.Installs ? BlankControlPlanes.Narrow(readOnly) : null;
            return new Proposal(restore.Plan, restore.Phases)
            {
                Desired = restore.Desired,
                Refusal = installs is null ? null : RefusedPlan.Find(installs),
                Preview = installs is null ? null : token => RefusedPlan.PreviewAsync(installs, restore.Plan, token),
            };
        };
}
