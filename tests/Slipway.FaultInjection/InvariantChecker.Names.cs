using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>Invariant 1: a name belongs to one machine.</summary>
internal sealed partial class InvariantChecker
{
    private void JudgeName(Machine machine, Config config)
    {
        var name = config.Hostname;
        if (machine.Saved?.Hostname == name)
        {
            return;
        }

        foreach (var other in site.Machines.Where(other => other.Saved?.Hostname == name && IsKnownAs(name, other)))
        {
            if (other.Power != Power.Off)
            {
                story.Fault($"{machine} gets the name of {other}, which runs");
            }
            else if (other.Saved!.IsValidator)
            {
                story.Fault($"{machine} gets the name of {other}, a validator that nobody has called gone for good");
            }
        }
    }

    /// <summary>Without a quorum nobody can tell. A validator can wait for it; a control plane may be needed to get it back.</summary>
    private bool IsKnownAs(string name, Machine holder) =>
        (site.Serving ?? (holder.Saved!.IsValidator ? site.Machines.Find(other => other is { Runs: true, Etcd: not null })?.Etcd : null))
            is { } etcd
        && (etcd.Data.Nodes.GetValueOrDefault(name)?.Uuid == holder.Uuid || etcd.Members.Exists(member => member.Machine == holder));
}
