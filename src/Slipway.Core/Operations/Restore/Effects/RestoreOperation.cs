using System.ComponentModel;
using Slipway.Core.Etcd.Effects;

namespace Slipway.Core.Operating;

/// <summary>'slipway etcd restore'.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RestoreOperation
{
    /// <param name="dead">Names of nodes that are gone for good.</param>
    public static Operation Create(EtcdSnapshot snapshot, IReadOnlyCollection<string> dead) =>
        async (readOnly, cancellationToken) =>
        {
            var restore = await EtcdRestore.PrepareAsync(readOnly, snapshot, dead, cancellationToken);
            return new Proposal(restore.Plan, restore.Phases) { Desired = restore.Desired };
        };
}
