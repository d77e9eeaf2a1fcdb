using Slipway.Core.Identity;
using Slipway.Core.Spec.Formats;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Drafting;

/// <summary>
/// Chooses the hardware identifiers by which a spec selects machines and disks. Values that several machines share are skipped, such as the
/// "Default string" of boards without a serial number.
/// </summary>
/// <param name="others">The nodes already in the spec.</param>
internal sealed class HardwareIdentifiers(IReadOnlyCollection<NodeObservation> machines, IReadOnlyCollection<NodeSpec> others)
{
    private readonly UniqueIdentifiers _machines = new([
        .. machines.Select(seen => (string?[])[seen.Uuid, seen.Serial, .. seen.Macs, .. seen.Links.Select(link => link.Mac)]),
        .. others.Select(node => new[] { node.Identity.Uuid, node.Identity.Mac, node.Identity.Serial }),
    ]);

    private readonly UniqueIdentifiers _disks = new([
        .. machines.SelectMany(seen => seen.Disks).Select(disk => new[] { disk.Serial, disk.Wwid }),
        .. others.Select(node => new[] { node.Install.Serial, node.Install.Wwid }),
    ]);

    private readonly UniqueIdentifiers _fingerprints = new(machines.Select(seen => new[] { seen.Fingerprint }));

    /// <summary>Returns the keys of the node's <c>identity</c>; empty if the machine has no unique identifier.</summary>
    public IReadOnlyList<(string Key, string Value)> Identify(NodeObservation seen, string address)
    {
        var link = MainLink.Choose(seen.Links, address);
        var uuid = Usable(seen.Uuid, AddressFormats.Uuid, _machines);
        var mac = Usable(
            seen.Macs.Prepend(link?.PermanentMac ?? link?.Mac)
                .FirstOrDefault(own => own is not null && NodeIdentityCheck.HasMac(seen, own)),
            AddressFormats.Mac,
            _machines
        );
        var serial = uuid is null && mac is null ? Usable(seen.Serial, MiscFormats.Mark, _machines) : null;
        return
        [
            .. new[] { ("uuid", uuid), ("mac", mac), ("serial", serial) }
                .Where(mark => mark.Item2 is not null)
                .Select(mark => (mark.Item1, mark.Item2!)),
        ];
    }

    /// <summary>Returns the key and value that uniquely identify a disk; null if there are none.</summary>
    public (string Key, string Value)? Find(DiskObservation disk) =>
        Usable(disk.Serial, MiscFormats.Mark, _disks) is { } serial ? ("serial", serial)
        : Usable(disk.Wwid, MiscFormats.Mark, _disks) is { } wwid ? ("wwid", wwid)
        : null;

    public string? Fingerprint(NodeObservation seen) => Usable(seen.Fingerprint, MiscFormats.Fingerprint, _fingerprints);

    private static string? Usable(string? mark, TextFormat format, UniqueIdentifiers marks) =>
        mark is not null && format.IsValid(mark) && marks.IsUnique(mark) ? mark : null;
}
