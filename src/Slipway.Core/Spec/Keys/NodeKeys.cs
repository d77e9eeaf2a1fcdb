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
                "Port of the node's Talos API. Real Talos nodes listen on port 50000.",
                node => node.Port,
                (node, port) => node with { Port = port }
            )
            .Required(
                "role",
                Choice(("controlplane", NodeRole.ControlPlane), ("worker", NodeRole.Worker)),
                "Role of the node: controlplane or worker.",
                (node, role) => node with { Role = role }
            )
            .Key(
                "identity",
                Identity(),
                "Hardware identity of the machine. Slipway changes the machine only if all of these values match.",
                node => node.Identity,
                (node, identity) => node with { Identity = identity }
            )
            .Required(
                "install",
                Install(),
                "The disk on which Talos is installed. Select it with exactly one of serial, wwid and disk.",
                (node, install) => node with { Install = install }
            )
            .Key(
                "disks",
                Map(MiscFormats.Volume, DataDisk()),
                "Data disks, by volume name. Validators use the volumes ledger, accounts and snapshots, and you can add other names for "
                    + "your own workloads. Talos formats a disk if it does not recognize any data on it, and mounts the volume at "
                    + "/var/mnt/NAME.",
                node => node.Disks,
                (node, disks) => node with { Disks = disks }
            )
            .Section(
                "talos",
                TalosKeys.OfNode,
                "Talos version and installer settings for this node, where they differ from the cluster's, for example during an upgrade. "
                    + "The node's machine config is generated for its own Talos version."
            )
            .Key(
                "interface",
                InterfaceKeys.All,
                "Main network interface of the node. Without this key, the node uses DHCP.",
                (node, link) => node with { Interface = link }
            )
            .Key(
                "privateInterface",
                InterfaceKeys.Private,
                "Interface on a private network, which etcd, the kubelet and Cilium use. It can be a second NIC, a bond, or a VLAN on the "
                    + "link of 'interface'.",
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
                "Kubernetes node taints. Each entry maps a taint's key to Effect or value:Effect.",
                node => node.Taints,
                (node, taints) => node with { Taints = taints }
            )
            .Key(
                "profile",
                Text(NameFormats.Profile),
                "The node's profile: a name under profiles, or one of the built-in profiles agave, agave-xdp, firedancer and rpc.",
                (node, profile) => node with { Profile = profile }
            )
            .Key(
                "maintenanceAddress",
                Text(AddressFormats.Host, IpText.Canonical),
                "Address that the machine has in maintenance mode, such as a DHCP lease, if it differs from 'address'. Slipway installs "
                    + "Talos through this address, and then connects to 'address'.",
                (node, address) => node with { MaintenanceAddress = address }
            )
            .Key(
                "maintenanceFingerprint",
                Text(MiscFormats.Fingerprint),
                "Certificate fingerprint of the machine in maintenance mode, as shown on its console (SHA-256 in base64). Required to "
                    + "install a control plane, because its machine config contains all CA keys. The fingerprint changes at each boot, "
                    + "every 12 hours, when the machine's clock is set, and when its address or hostname changes.",
                (node, fingerprint) => node with { MaintenanceFingerprint = fingerprint }
            )
            .Key(
                "variables",
                Variables,
                "Values for ${name} in this node's config patches, including the shared ones. They override the cluster's variables.",
                (node, variables) => node with { Variables = variables }
            )
            .Key(
                "patches",
                Patches,
                "Config patches for this node only.",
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
                "Permanent MAC address of one of the machine's NICs.",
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
                "A symlink in /dev/disk/by-id or /dev/disk/by-path, or a device name. Device names can change between boots.",
                (install, disk) => install with { Disk = disk }
            )
            .Key(
                "wipe",
                Flag,
                "Wipe the disk before installing Talos. The disk must be selected by serial, wwid or a symlink in /dev/disk/by-id.",
                install => install.Wipe,
                (install, wipe) => install with { Wipe = wipe }
            );

    private static Mapping<DataDiskSpec> DataDisk() =>
        new Mapping<DataDiskSpec> { ExactlyOne = ["serial", "wwid", "disk"] }
            .Key("serial", AnyText(MiscFormats.Mark), "Serial number of the disk.", (disk, serial) => disk with { Serial = serial })
            .Key("wwid", AnyText(MiscFormats.Mark), "WWID of the disk, such as eui.… or naa.…", (disk, wwid) => disk with { Wwid = wwid })
            .Key("disk", Text(MiscFormats.DiskLink), "A symlink in /dev/disk/by-id or /dev/disk/by-path.", (disk, link) =>
                disk with
                {
                    Disk = link,
                }
            )
            .Key(
                "filesystem",
                Choice("xfs", "ext4"),
                "Filesystem of the volume. It applies only when the disk is formatted.",
                disk => disk.Filesystem,
                (disk, filesystem) => disk with { Filesystem = filesystem }
            );
}
