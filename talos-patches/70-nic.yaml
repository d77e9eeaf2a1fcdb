# Rings, queues and offloads of the node's NIC
#
# What      EthernetConfig for the interface that cluster.yaml names for the node, or each member of its bond, with what the node's profile says under nic.
# Why       Short rings overflow before any filter runs; queues decide how many CPUs take packets; some offloads merge what a
#           validator or an XDP program must see one by one.
# Where     Nodes whose profile has nic. What the profile leaves out stays as the driver chose it.
#           Talos takes offloads only by the kernel's names, so those of ethtool are translated.
# Since     EthernetConfig from Talos 1.10; there is no older form.
# Source    Talos: pkg/machinery/config/types/network/ethernet.go; internal/app/machined/pkg/controllers/network/ethernet_spec.go
# Check     The resource EthernetStatus: Talos does not compare with the NIC's maximum, and failures show in its log only. Taking
#           the document away restores nothing.
slipway:
  name: nic
  documents:
    since: "1.10"
---
when: {style: documents, rings: set}
each: nic
patch:
  - apiVersion: v1alpha1
    kind: EthernetConfig
    name: ${nic}
    rings: ${rings}
---
when: {style: documents, channels: set}
each: nic
patch:
  - apiVersion: v1alpha1
    kind: EthernetConfig
    name: ${nic}
    channels: ${channels}
---
when: {style: documents, features: set}
each: nic
patch:
  - apiVersion: v1alpha1
    kind: EthernetConfig
    name: ${nic}
    features: ${features}
