using Slipway.Core.Configs.Generation;
using Slipway.Core.Configs.Rendering;

namespace Slipway.Core.Refusals;

/// <summary>
/// Guards against etcd downgrades. etcd migrates its data once all members run a new version, and an older etcd then does not start on it
/// (etcd.io, "Upgrade etcd from v3.5 to v3.6"; siderolabs/omni#1568).
/// </summary>
internal static class EtcdVersions
{
    /// <summary>Refuses to downgrade a member's etcd, whether by another Talos version or by a change of the pinned image.</summary>
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed)
    {
        var members = desired
            .ActiveControlPlanes.Select(node => observed.Nodes.GetValueOrDefault(node.Name))
            .OfType<NodeObservation>()
            .ToList();
        foreach (var node in desired.ActiveControlPlanes)
        {
            if (observed.Nodes.GetValueOrDefault(node.Name) is not { EtcdMemberId: not null, Talos: { } runningTalos } seen)
            {
                continue;
            }

            var wantedConfig = desired.Configs[node.Name];
            var wantedTalos = desired.Spec.TalosOf(node);
            if (runningTalos <= wantedTalos && seen.Config?.Reveal() == wantedConfig.Reveal())
            {
                continue;
            }

            // A node that does not report its boot image is never upgraded.
            var nextTalos = seen.Boot is null ? runningTalos : wantedTalos;
            var current = FindMinor(seen.Config, runningTalos);
            var next = FindMinor(wantedConfig, nextTalos);
            if (next < current && HasMovedPast(next.Value, members))
            {
                yield return new ChangeRefusal(
                    [node.Name],
                    $"etcd 3.{next} does not start on the data of etcd 3.{current}",
                    $"etcd 3.{current} or later",
                    $"etcd 3.{next}",
                    $"pin an image of etcd 3.{current} with cluster.etcd.image in patches.controlPlane"
                );
            }
        }
    }

    /// <summary>Warns if a member's pinned image changes from or to one without a version, such as a digest.</summary>
    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        from node in desired.ActiveControlPlanes
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where seen is { EtcdMemberId: not null, Talos: not null } && seen.Config?.Reveal() != desired.Configs[node.Name].Reveal()
        let pins = new[] { FindPin(seen.Config, seen.Talos!), FindPin(desired.Configs[node.Name], seen.Talos!) }
        where pins[0] != pins[1] && pins.Any(pin => pin is not null && Images.VersionOf(pin) is null)
        select $"{node.Name}: cluster.etcd.image names no version, so it is unknown whether the next etcd starts on its data; "
            + "add the tag, as in etcd:v3.6.5@sha256:DIGEST";

    /// <summary>True unless an etcd member is known to run etcd 3.<paramref name="minor"/> or older.</summary>
    public static bool HasMovedPast(int minor, IEnumerable<NodeObservation> members) =>
        !members.Any(other => other is { EtcdMemberId: not null, Talos: { } talos } && FindMinor(other.Config, talos) <= minor);

    /// <summary>
    /// Returns the minor version of etcd 3: that of the pinned image, or else Talos' default (pkg/machinery/constants, DefaultEtcdVersion).
    /// </summary>
    /// <returns>Null for a pin whose tag names no version.</returns>
    public static int? FindMinor(Sensitive? config, ReleaseVersion talos) =>
        FindPin(config, talos) is { } pin ? Images.VersionOf(pin)?.Minor : VersionTable.Known.Talos.FindNearest(talos).Etcd?.Minor;

    private static string? FindPin(Sensitive? config, ReleaseVersion talos)
    {
        var documents = MachineConfigText.ReadShared(config?.Reveal() ?? "");
        return new BaseConfig(talos, documents).Text(ConfigDocument.LegacyKind, "cluster.etcd.image") is { Length: > 0 } pin ? pin : null;
    }
}
