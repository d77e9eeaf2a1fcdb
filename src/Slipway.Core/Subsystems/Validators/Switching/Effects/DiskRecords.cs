using Slipway.Core.Doctor;

namespace Slipway.Core.Validators.Effects;

/// <summary>Reads holder records through the Talos API, which needs neither a running container nor Kubernetes.</summary>
internal sealed class DiskRecords(ClusterSpec spec, ITalosFleet fleet)
{
    public static DiskRecords For(RunContext run) => new(run.Desired.Spec, run.Ports.Fleet);

    /// <summary>Reads the records of a vote account on some nodes.</summary>
    /// <returns>The records of the nodes whose disks could be read. A node without a record file counts as a spare.</returns>
    public async Task<Dictionary<string, HolderRecord>> ReadAsync(
        IReadOnlyCollection<string> nodes,
        Func<NodeSpec, string> findLedger,
        string voteAccount,
        CancellationToken cancellationToken
    )
    {
        var records = new Dictionary<string, HolderRecord>();
        foreach (var node in spec.Nodes.Where(node => nodes.Contains(node.Name)))
        {
            if (await ReadRecordAsync(node, findLedger(node), voteAccount, cancellationToken) is { Problem: null } file)
            {
                records[node.Name] = HolderRecord.Parse(file.Text?.Trim() ?? "") ?? new(HolderRecord.Spare, 0, "");
            }
        }

        return records;
    }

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
        catch (SlipwayException error)
        {
            return FileContent.Unreadable(error.Message);
        }
    }
}
