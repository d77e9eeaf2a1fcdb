using System.ComponentModel;

namespace Slipway.Core.Identity;

/// <summary>Checks that the machine at a node's address has the identity in the spec. Nothing is sent to a machine that does not.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeIdentityCheck
{
    /// <summary>
    /// Returns every identifier that differs from the spec; empty if the node may be changed. An identifier that the node does not report
    /// counts as a mismatch.
    /// </summary>
    public static IReadOnlyList<IdentityMismatch> Mismatches(NodeSpec spec, NodeObservation observed)
    {
        if (observed.Mode == NodeMode.Unreachable)
        {
            return [];
        }

        var found = new List<IdentityMismatch>();
        Compare(found, "UUID", spec.Identity.Uuid, observed.Uuid);
        Compare(found, "serial number", spec.Identity.Serial, observed.Serial);
        if (spec.Identity.Mac is { } mac && !HasMac(observed, mac))
        {
            found.Add(new IdentityMismatch("MAC", mac, observed.Macs.Count > 0 ? string.Join(", ", observed.Macs) : "nothing"));
        }

        if (observed.Mode == NodeMode.Configured && observed.MachineType is { } type && type != TalosName(spec.Role))
        {
            found.Add(new IdentityMismatch("role", TalosName(spec.Role), type));
        }

        return found;
    }

    /// <summary>
    /// True if a physical link has this MAC address. The MACs of virtual links are generated, often at each boot, so they do not identify a
    /// machine.
    /// </summary>
    internal static bool HasMac(NodeObservation observed, string mac) => observed.Macs.Contains(mac, StringComparer.OrdinalIgnoreCase);

    /// <summary>machine.type as Talos writes it.</summary>
    public static string TalosName(NodeRole role) => role == NodeRole.ControlPlane ? "controlplane" : "worker";

    private static void Compare(List<IdentityMismatch> found, string mark, string? expected, string? actual)
    {
        if (expected is not null && !string.Equals(expected, actual, StringComparison.OrdinalIgnoreCase))
        {
            found.Add(new IdentityMismatch(mark, expected, actual ?? "nothing"));
        }
    }
}

/// <param name="Mark">UUID, serial number, MAC or role.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record IdentityMismatch(string Mark, string Expected, string Found);
