using Slipway.Core.Observing;

namespace Slipway.Core.Doctor.Checks.Network;

/// <summary>Receive queues, so that more than one CPU can take packets.</summary>
internal sealed class QueuesCheck : NodeCheck
{
    public override string Id => "link.queues";

    public override string Why => "with one queue a single CPU handles all packets of the node";

    public override IEnumerable<string> Folders(NodeSubject subject) => subject.Nics.Select(QueuesOf);

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (subject.Nics.Count == 0)
        {
            yield return NotApplicable("the node's traffic uses no physical link");
        }

        foreach (var nic in subject.Nics)
        {
            if (subject.Folder(QueuesOf(nic)) is not { } queues)
            {
                yield return Unknown($"{QueuesOf(nic)} cannot be listed", nic.Name);
                continue;
            }

            var count = queues.Count(name => name.StartsWith("rx-", StringComparison.Ordinal));
            var channels = subject.Intent.Links.GetValueOrDefault(nic.Name)?.Channels;
            if (channels is not null && (channels.TryGetValue("combined", out var wanted) || channels.TryGetValue("rx", out wanted)))
            {
                yield return Result(
                    count == wanted,
                    $"{wanted}",
                    $"{count}",
                    "the channels of the EthernetConfig are not active: see link.ethtool",
                    nic.Name
                );
            }
            else
            {
                yield return Result(
                    count > 1,
                    "2 or more",
                    $"{count}",
                    "distribute packets with RPS (a CPU layout does this), or use a NIC with more queues",
                    nic.Name,
                    CheckOutcome.Warn
                );
            }
        }
    }

    private static string QueuesOf(LinkObservation nic) => $"/sys/class/net/{nic.Name}/queues";
}
