# The control planes' virtual IP
#
# What      The address of network.virtualIP, on the NIC, bond or VLAN whose network has it.
# Why       The endpoint must outlive each control plane. Talos elects one holder through etcd, and the holder announces the address by
#           ARP. So it is up only after the bootstrap of etcd, and only on one L2 network.
# Where     Control planes, unless their base config or one of your patches raises the same address: that one stays as it is.
# Since     machine.network.interfaces up to 1.11 (accepted later: a base config that has it keeps it); Layer2VIPConfig from 1.12.
# Source    Talos: internal/app/machined/pkg/controllers/network/operator_vip_config.go and operator/vip.go
# Check     talosctl get addresses shows the address on one control plane.
slipway:
  name: virtual-ip
  perInterface: true
  documents:
    since: "1.12"
    unless: [machine.network.interfaces]
---
when: {style: documents, vip: link}
patch:
  - apiVersion: v1alpha1
    kind: Layer2VIPConfig
    name: ${virtual-ip}
    link: ${interface}
---
when: {style: documents, vip: vlan}
patch:
  - apiVersion: v1alpha1
    kind: Layer2VIPConfig
    name: ${virtual-ip}
    link: ${vlan-interface}
---
when: {style: classic, vip: link}
patch:
  - machine:
      network:
        interfaces:
          - interface: ${interface}
            vip:
              ip: ${virtual-ip}
---
when: {style: classic, vip: vlan}
patch:
  - machine:
      network:
        interfaces:
          - interface: ${interface}
            vlans:
              - vlanId: ${vlan}
                vip:
                  ip: ${virtual-ip}
