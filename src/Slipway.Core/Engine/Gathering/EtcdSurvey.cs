using System.ComponentModel;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Asks the etcd of every control plane how it is, each by itself.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EtcdSurvey
{
    public static async Task<EtcdHealth> AskAsync(
        ITalosFleet fleet,
        IReadOnlyList<NodeSpec> controlPlanes,
        CancellationToken cancellationToken
    )
    {
        var answers = await InParallel.SelectAsync(controlPlanes, AskAsync, cancellationToken);
        return new EtcdHealth(
            [.. answers.Select(answer => answer.Node)],
            answers.Select(answer => answer.Members).FirstOrDefault(members => members is not null)
        );

        async Task<(EtcdNode Node, IReadOnlyList<EtcdMember>? Members)> AskAsync(NodeSpec node, CancellationToken token)
        {
            EtcdStatus? status = null;
            try
            {
                status = await fleet.Node(node).EtcdStatusAsync(token);
                // Without a leader nobody lists the members.
                var members = status.LeaderId is null ? null : await fleet.Node(node).EtcdMembersAsync(local: true, token);
                return (new EtcdNode(node.Name, status, null), members);
            }
            catch (SlipwayException error) when (error.Reason is not FailureReason.Interrupted)
            {
                // The caller adds the node's name when it prints the problem.
                var names = error.Message.StartsWith($"{node.Name} (", StringComparison.Ordinal);
                var problem = names ? error.Message.Split("): ", 2)[^1] : error.Message;
                var answer = new EtcdNode(node.Name, status, problem)
                {
                    Cause = error.IsLate ? FailureReason.TimedOut : error.Reason,
                    HasStopped = error.Reason == FailureReason.NotYet && await HasStoppedAsync(fleet.Node(node), token),
                };
                return (answer, null);
            }
        }
    }

    private static async Task<bool> HasStoppedAsync(ITalosNode node, CancellationToken cancellationToken)
    {
        try
        {
            return (await node.ServicesAsync(cancellationToken)).Any(service => service.Id == "etcd" && service.HasStopped());
        }
        catch (SlipwayException error) when (error.Reason is not FailureReason.Interrupted)
        {
            return false;
        }
    }
}
