using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;

namespace Slipway.Rehearsal.Clusters;

/// <summary>Node details that a kubelet reports when it registers.</summary>
/// <param name="Name">The hostname.</param>
/// <param name="Taints">Key to <c>[value:]Effect</c>.</param>
/// <param name="OsImage">Such as <c>Talos (v1.13.2)</c>.</param>
/// <param name="Version">Version of the kubelet; null where the config leaves it to Talos.</param>
/// <param name="ContainerProblem">Why no container starts on the node now; null when they do.</param>
/// <param name="PodProblem">Why a pod with this spec does not start there now: kubelet's reason and message.</param>
internal sealed record KubeletRegistration(
    string Name,
    IPAddress Address,
    bool ControlPlane,
    bool AllowScheduling,
    IReadOnlyDictionary<string, string> Labels,
    IReadOnlyDictionary<string, string> Taints,
    string OsImage,
    ReleaseVersion? Version,
    Func<string?> ContainerProblem,
    Func<JsonNode, (string Reason, string? Message)?> PodProblem
)
{
    public required int Cpus { get; init; }

    /// <summary>Kept from pods with CPUs of their own.</summary>
    public required int ReservedCpus { get; init; }

    public required int MemoryMiB { get; init; }

    public Func<HugePagesSpec> HugePages { get; init; } = () => new();
}
