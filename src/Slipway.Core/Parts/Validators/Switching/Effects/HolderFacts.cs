using Slipway.Core.Doctor;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Refusals;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Validators.Effects;

/// <summary>This gatherer reads from pods and disks who holds an identity, whatever the spec says. It changes nothing.</summary>
internal sealed class HolderFacts(ClusterSpec spec, ICluster kubernetes, ITalosFleet fleet, PairAccess pairs)
{
    public static HolderFacts For(RunContext run) => new(run.Desired.Spec, run.Kubernetes, run.Ports.Fleet, PairAccess.For(run));

    /// <summary>Refuses to stop a holder that the spec does not know, because nothing would move its identity first.</summary>
    /// <param name="isWiped">True when the node does not come back as it is.</param>
    /// <returns>Null when the node may go down.</returns>
    public async Task<ChangeRefusal?> FindUnnamedHolderAsync(SetView set, bool isWiped, CancellationToken cancellationToken)
    {
        if (set.Voter is not { Nodes: [var node] } runs)
        {
            return null;
        }

        var named = spec.ValidatorOn(node) is { } validator && validator.VoteAccount == runs.VoteAccount ? validator.Nodes : [];
        if (named.Count > 0 && !isWiped)
        {
            return null;
        }

        var pair = await pairs.ObserveAsync(runs, cancellationToken);
        if (pair.On(node) is not { } member || Handover.IsHeldWithout(member, pair))
        {
            return null;
        }

        var spare = pair.Members.FirstOrDefault(other => other != member && other.Pod is { IsUp: true })?.Node;
        var hint = spare switch
        {
            null when isWiped && named.Count == 0 => $"name {node} under the nodes of {runs.Name} until a spare has the identity. To stop "
                + $"the validator for good, take it out of the spec and run: slipway validator remove {runs.Name}",
            not null when !named.Contains(spare) && (isWiped || member.Identity is not null) =>
                $"name {node} and {spare} under the nodes of {runs.Name}, with the voteAccount {runs.VoteAccount}, and run: "
                    + $"slipway validator switch {runs.Name} --to {spare}",
            _ => null,
        };
        var role = $"{(member == pair.Voter ? "is" : "may be")} the holder of {runs.Name}";
        return hint is null
            ? null
            : new([node], $"it {role}, and the spec gives it no spare", "a node without a staked identity", $"{node} {role}", hint);
    }

    /// <summary>Reads the records of a vote account on some nodes.</summary>
    /// <returns>Only those whose disk could be read; null for a disk without a record.</returns>
    public async Task<Dictionary<string, HolderRecord?>> ReadRecordsAsync(
        IReadOnlyCollection<string> nodes,
        Func<NodeSpec, string> findLedger,
        string voteAccount,
        CancellationToken cancellationToken
    )
    {
        var records = new Dictionary<string, HolderRecord?>();
        foreach (var node in spec.Nodes.Where(node => nodes.Contains(node.Name)))
        {
            if (await ReadRecordAsync(node, findLedger(node), voteAccount, cancellationToken) is { Problem: null } file)
            {
                records[node.Name] = HolderRecord.Parse(file.Text ?? "");
            }
        }

        return records;
    }

    /// <returns>0 when the ConfigMap is missing.</returns>
    public async Task<long> ReadTermAsync(ValidatorSpec validator, CancellationToken cancellationToken)
    {
        var map = await kubernetes.GetAsync(ValidatorObjects.Term(validator.Name, validator.Namespace, 0).Id, cancellationToken);
        return HolderRecord.TryTerm(map.FieldText("data", HolderScripts.TermKey)) ?? 0;
    }

    /// <summary>Asks Talos, since there may be neither a pod nor Kubernetes.</summary>
    private async Task<FileContent> ReadRecordAsync(NodeSpec node, string ledger, string voteAccount, CancellationToken cancellationToken)
    {
        if (!ledger.StartsWith(ValidatorVolumes.Folder, StringComparison.Ordinal))
        {
            return FileContent.NotAsked;
        }

        var file = HolderScripts.RecordFile + HolderScripts.KeyOf(node.Name, voteAccount);
        var path = $"{DataDiskSpec.MountPoint}{ledger[ValidatorVolumes.Folder.Length..]}/{file}";
        try
        {
            return (await fleet.Node(node).ReadFilesAsync([path], cancellationToken))[path];
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
        {
            return FileContent.Unreadable(error.Message);
        }
    }
}
