namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Finds the addresses that the firewalls admit although no machine of the cluster has them. Whoever gets such an address next would be
/// admitted too. Each address is probed, because a machine that an older spec lacks may still run there.
/// </summary>
internal sealed class VacantAddressFacts(ITalosFleet fleet, DesiredState desired, FactStore latest)
{
    public static VacantAddressFacts For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Facts);

    public async Task ObserveAsync(CancellationToken cancellationToken)
    {
        var members = new LiveMembers(desired, latest.Snapshot());
        // A run that removes nodes has planned which addresses it removes.
        if (!members.AreAllSeen || desired.DepartedAddresses.Count > 0)
        {
            return;
        }

        var unexplained = MemberAddresses.Combine(desired.Spec.Nodes.Select(members.FindUnexplained)).Select(NodeGroup.All);
        // A worker's address is unexplained only in the rules for control planes, and no control plane can have it too.
        var ofWorkers = members.FindAddresses(desired.Spec.Workers).Nodes;
        var answers = await InParallel.SelectAsync(
            [.. unexplained.Except(latest.Cluster.VacantAddresses)],
            async (string range, CancellationToken token) =>
                (Range: range, IsVacant: ofWorkers.Contains(range) || await IsVacantAsync(range.Split('/')[0], token)),
            cancellationToken
        );
        var vacant = answers.Where(answer => answer.IsVacant).Select(answer => answer.Range);
        latest.Cluster = latest.Cluster with { VacantAddresses = [.. latest.Cluster.VacantAddresses, .. vacant] };
    }

    private async Task<bool> IsVacantAsync(string address, CancellationToken cancellationToken)
    {
        var machine = desired.Spec.Nodes[0].ForAnyMachineAt(address);
        return (await fleet.Node(machine).ObserveAsync(ObservationDepth.Stage, cancellationToken)).Mode != NodeMode.Configured;
    }
}
