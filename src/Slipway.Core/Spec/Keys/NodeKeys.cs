using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class NodeKeys
{
    public static Mapping<NodeSpec> All { get; } =
        new Mapping<NodeSpec>()
            .Required("name", Text(NameFormats.DnsLabel), "Hostname and Kubernetes node name.", (node, name) => node with { Name = name })
            .Required(
                "address",
                Text(AddressFormats.Host, IpText.Canonical),
                "Address of the node's Talos API: an IP address or DNS name, without a port.",
                (node, address) => node with { Address = address }
            )
            .Key(
                "port",
                Integer(1, 65535),
                "Port of the node's Talos API; 50000 on real nodes.",
                node => node.Port,
                (node, port) => node with { Port = port }
            )
            .Required(
                "role",
                Choice(("controlplane", NodeRole.ControlPlane), ("worker", NodeRole.Worker)),
                "controlplane or worker.",
                (node, role) => node with { Role = role }
            )
            .Key(
                "identity",
                Identity(),
                "Identifies the machine. All values must match before Slipway changes it.",
                node => node.Identity,
                (node, identity) => node with { Identity = identity }
            )
            .Required("install", Install(), "Disk for Talos: exactly one of serial, wwid and disk.", (node, install) =>
                node with
                {
                    Install = install,
                }
            )
            .Key(
                "disks",
                Map(MiscFormats.Volume, DataDisk()),
                "Data disks. Each key is the name of a volume: ledger, accounts and snapshots are a validator's, others are "
                    + "yours. Talos formats a disk if it recognises nothing on it, and mounts it at /var/mnt/NAME.",
                node => node.Disks,
                (node, disks) => node with { Disks = disks }
            )
            .Section(
                "talos",
                TalosKeys.OfNode,
                "Talos version of this node, if it differs from the cluster's, for example during an upgrade. Its machine "
                    + "config is generated for this version."
            )
            .Key("interface", InterfaceKeys.All, "Main network interface of the node. Without it the node uses DHCP.", (node, link) =>
                node with
                {
                    Interface = link,
                }
            )
            .Key(
                "privateInterface",
                InterfaceKeys.Private,
                "A second network, used by etcd, kubelet and Cilium: another NIC or bond, or a VLAN on the link of 'interface'.",
                (node, link) => node with { PrivateInterface = link }
            )
            .Key(
                "labels",
                Map(NameFormats.LabelKey, AnyText(NameFormats.LabelValue)),
                "Kubernetes node labels.",
                node => node.Labels,
                (node, labels) => node with { Labels = labels }
            )
            .Key(
                "taints",
                Map(NameFormats.LabelKey, Text(NameFormats.Taint)),
                "Kubernetes node taints: key to [value:]Effect.",
                node => node.Taints,
                (node, taints) => node with { Taints = taints }
            )
            .Key(
                "profile",
                Text(NameFormats.Profile),
                "Kind of node: a name under profiles, or one of agave, agave-xdp, firedancer and rpc.",
                (node, profile) => node with { Profile = profile }
            )
            .Key(
                "maintenanceAddress",
                Text(AddressFormats.Host, IpText.Canonical),
                "Address of the machine in maintenance mode, such as its DHCP lease, if its config gives it another one. Slipway "
                    + "installs it there and continues at 'address'.",
                (node, address) => node with { MaintenanceAddress = address }
            )
            .Key(
                "maintenanceFingerprint",
                Text(MiscFormats.Fingerprint),
                "Fingerprint of the node in maintenance mode, copied from its console (base64 of SHA-256). Required for "
                    + "control planes, because their config contains all CA keys. It changes at each boot, every 12 hours, "
                    + "and when the machine's clock is set.",
                (node, fingerprint) => node with { MaintenanceFingerprint = fingerprint }
            )
            .Key(
                "patches",
                Patches,
                "Machine config patches for this node only.",
                node => node.Patches,
                (node, patches) => node with { Patches = patches }
            );

    private static Mapping<NodeIdentity> Identity() =>
        new Mapping<NodeIdentity>()
            .Key("uuid", Text(AddressFormats.Uuid, text => text.ToLowerInvariant()), "SMBIOS system UUID.", (identity, uuid) =>
                identity with
                {
                    Uuid = uuid,
                }
            )
            .Key(
                "mac",
                Text(AddressFormats.Mac, text => text.ToLowerInvariant()),
                "Permanent MAC address of one of its links.",
                (identity, mac) => identity with { Mac = mac }
            )
            .Key("serial", AnyText(MiscFormats.Mark), "SMBIOS system serial number.", (identity, serial) =>
                identity with
                {
                    Serial = serial,
                }
            );

    private static Mapping<InstallSpec> Install() =>
        new Mapping<InstallSpec> { ExactlyOne = ["serial", "wwid", "disk"] }
            .Key("serial", AnyText(MiscFormats.Mark), "Serial number of the disk.", (install, serial) => install with { Serial = serial })
            .Key("wwid", AnyText(MiscFormats.Mark), "WWID of the disk, such as eui.… or naa.…", (install, wwid) =>
                install with
                {
                    Wwid = wwid,
                }
            )
            .Key(
                "disk",
                Text(MiscFormats.Device),
                "A link in /dev/disk/by-id or by-path, or a device name, which can change between boots.",
                (install, disk) => install with { Disk = disk }
            )
            .Key(
                "wipe",
                Flag,
                "Wipe the disk before the installation; only with serial, wwid or a link in /dev/disk/by-id.",
                install => install.Wipe,
                (install, wipe) => install with { Wipe = wipe }
            );

    private static Mapping<DataDiskSpec> DataDisk() =>
        new Mapping<DataDiskSpec> { ExactlyOne = ["serial", "wwid", "disk"] }
            .Key("serial", AnyText(MiscFormats.Mark), "Serial number of the disk.", (disk, serial) => disk with { Serial = serial })
            .Key("wwid", AnyText(MiscFormats.Mark), "WWID of the disk, such as eui.… or naa.…", (disk, wwid) => disk with { Wwid = wwid })
            .Key("disk", Text(MiscFormats.DiskLink), "A link in /dev/disk/by-id or by-path.", (disk, link) => disk with { Disk = link })
            .Key(
                "filesystem",
                Choice("xfs", "ext4"),
                "Filesystem of the volume. It only matters when the disk is formatted.",
                disk => disk.Filesystem,
                (disk, filesystem) => disk with { Filesystem = filesystem }
            );
}
