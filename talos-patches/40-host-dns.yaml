# Host DNS
#
# What      Nodes cache DNS (hostDNS). Whether CoreDNS asks the node (forwardKubeDNSToHost) follows the masquerade profile.
# Why       masquerade: none   CoreDNS asks the node. Pods leave with their own address and nobody translates it, so the
#                              upstream resolver could not answer CoreDNS itself. This profile keeps legacy host routing,
#                              with which the way to 169.254.116.108 works.
#           masquerade: ebpf   CoreDNS asks the upstream resolver. With eBPF host routing the way to the node's address is
#                              lost and all DNS in pods with it, so this is what allows cilium.hostRouting: auto.
# Where     Every node.
# Since     machine.features.hostDNS from Talos 1.7; ResolverConfig.hostDNS from Talos 1.14.
# Source    siderolabs/talos issues 8836 and 10002; cilium/cilium issue 36737
# Check     A pod resolves a name inside and one outside the cluster.
slipway:
  name: host-dns
  documents:
    since: "1.14"
    unless: [machine.features.hostDNS]
---
when: {style: classic, masquerade: none}
patch:
  - machine:
      features:
        hostDNS:
          enabled: true
          forwardKubeDNSToHost: true
---
when: {style: classic, masquerade: ebpf}
patch:
  - machine:
      features:
        hostDNS:
          enabled: true
          forwardKubeDNSToHost: false
---
when: {style: documents, masquerade: none}
patch:
  - apiVersion: v1alpha1
    kind: ResolverConfig
    hostDNS:
      enabled: true
      forwardKubeDNSToHost: true
---
when: {style: documents, masquerade: ebpf}
patch:
  - apiVersion: v1alpha1
    kind: ResolverConfig
    hostDNS:
      enabled: true
      forwardKubeDNSToHost: false
