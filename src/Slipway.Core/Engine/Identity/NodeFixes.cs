using Slipway.Core.Failures;
using Slipway.Core.Guard;
using Slipway.Core.Spec;

namespace Slipway.Core.Observing;

/// <summary>The commands that mend a node, each with the flags that it needs for this node.</summary>
internal sealed record NodeFixes(ClusterSpec Spec, NodeSpec Node, ObservedState Observed)
{
    public const string WithFingerprint = "read the fingerprint on the machine's console, then run";

    private bool IsControlPlane => Node.Role == NodeRole.ControlPlane;

    private bool MayVote => NameRules.MayVote(Node, Observed);

    /// <summary>For a wiped control plane without which etcd has no quorum.</summary>
    public NextStep RestoreEtcd
    {
        get
        {
            var others = Spec
                .ControlPlanes.Select(other => Observed.Nodes.GetValueOrDefault(other.Name))
                .OfType<NodeObservation>()
                .ToList();
            var silent = others.Where(other => other.IsSilent).Select(other => other.Name).ToList();
            var fromFile = AdvisedCommand.RestoreEtcd("SNAPSHOT", silent, blank: Node.Name);
            var noQuorum =
                silent.Count > 0
                    ? "etcd has no quorum: start the control planes that are off; if too few are left,"
                    : "etcd has no quorum:";
            return others.Find(other => other.Mode == NodeMode.Configured) switch
            {
                _ when Observed.Cluster.IsEtcdLate => new NextStep("see with", AdvisedCommand.EtcdStatus).Append(
                    " whether etcd has a quorum without it"
                ),
                not null => new(
                    $"{noQuorum} restore it from the data that are left with",
                    AdvisedCommand.RestoreEtcd(file: null, silent, blank: null)
                ),
                null when silent.Count > 0 => new($"{noQuorum} {WithFingerprint}", fromFile),
                null => new($"etcd is lost: {WithFingerprint}", fromFile),
            };
        }
    }

    public NextStep Reprovision => new(IsControlPlane ? WithFingerprint : "run", AdvisedCommand.Reprovision(Node.Name, IsControlPlane));

    /// <summary>For a node whose machine will not come back.</summary>
    public NextStep WayOut
    {
        get
        {
            var condition = $"if {Node.Name} is gone for good";
            if (IsControlPlane && Observed.Cluster is { Etcd: null or [], ApiReady: false } && !Observed.Local.IsDayZero)
            {
                // Without a quorum no control plane can be removed or replaced.
                return new NextStep($"{condition},", AdvisedCommand.EtcdStatus).Append(" names the way back");
            }

            var replace = Replace(condition, "ADDRESS");
            return Spec.ValidatorOn(Node.Name) is null && !Observed.Local.IsDayZero
                ? replace.Or(new("or without another machine", AdvisedCommand.RemoveDeadNode(Node.Name, MayVote)), ", ")
                : replace;
        }
    }

    public NextStep AcceptStranger =>
        Replace($"if it shall take the place of {Node.Name}", address: null)
            .Or(NextStep.Do(SetAddress(null), "otherwise correct the address in the spec"));

    public NextStep KeepRole =>
        $"set its role back in the spec; to change the role, then run 'slipway node remove {Node.Name}' and 'slipway node add'";

    public NextStep CorrectEntry =>
        NextStep.Do(
            SetAddress(null),
            $"correct the address or the identity of {Node.Name} in the spec: 'kubectl get nodes -o wide' shows the addresses"
        );

    public NextStep Install(bool isConfirmed) =>
        isConfirmed ? NextStep.Run(AdvisedCommand.Up) : new(WithFingerprint, AdvisedCommand.Install(Node.Name));

    /// <summary>No command gives a node the address of another, because the spec in between would be invalid.</summary>
    public NextStep FollowTo(string address) =>
        Spec.Nodes.Any(other => other.Address == address)
            ? NextStep.Do(SetAddress(address), $"set the address of {Node.Name} in the spec to {address}, then run", AdvisedCommand.Up)
            : new("if it shall stay there, change only its address with", Follow(address));

    public AdvisedCommand Follow(string address) =>
        AdvisedCommand.ReplaceNode(Node.Name, address, switchedOff: false, needsFingerprint: false);

    /// <summary>Asks the operator to bring the node's machine back, in the given words.</summary>
    public NextStep PowerOn(string text) => NextStep.Do(new ManualStep.PowerOn(Node.Name), text);

    private ManualStep.EditSpec SetAddress(string? address) => new(Node.Name, "address", address);

    private NextStep Replace(string condition, string? address) =>
        new(
            $"{condition}, {(MayVote ? "switch the old machine off and " : "")}{(IsControlPlane ? WithFingerprint : "run")}",
            AdvisedCommand.ReplaceNode(Node.Name, address, MayVote, IsControlPlane)
        );
}
