using System.ComponentModel;
using Slipway.Core.Doctor.Checks;

namespace Slipway.Core.Doctor;

/// <summary>All node checks, in the order in which they are reported. A run's preflight uses the same list.</summary>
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

    /// <summary>Runs every check that applies at the subject's stage. A failed check does not stop the others.</summary>
    public static IReadOnlyList<CheckLine> Run(NodeSubject subject) => [.. At(subject.Stage).SelectMany(check => check.Evaluate(subject))];
}
