using System.ComponentModel;
using Slipway.Core.Doctor.Checks;

namespace Slipway.Core.Doctor;

/// <summary>All that is looked at on a node, in the order in which it is told. The preflight of a run is the same list.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeChecks
{
    public static IReadOnlyList<NodeCheck> All { get; } =
    [
        .. TalosChecks.All,
        .. KernelChecks.All,
        .. HardwareChecks.All,
        .. DiskChecks.All,
        .. NetworkChecks.All,
        .. SriovChecks.All,
        .. ImageChecks.All,
        DriverChecks.Xdp,
        .. FilterChecks.All,
        .. KubernetesChecks.All,
        NetworkChecks.Firewall,
    ];

    public static IEnumerable<NodeCheck> At(CheckStages stage) => All.Where(check => (check.Stages & stage) != 0);

    /// <summary>Every line of every check that has something to say at the subject's stage; no check stops another.</summary>
    public static IReadOnlyList<CheckLine> Run(NodeSubject subject) => [.. At(subject.Stage).SelectMany(check => check.Evaluate(subject))];
}
