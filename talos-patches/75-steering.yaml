# Which CPUs the kernel's own work falls on
#
# What      Masks under /sys that follow from the profile's CPUs: unbound workqueues on the housekeeping CPUs; packets of a NIC
#           with one queue spread over the network CPUs (RPS); with more queues, a TX queue for each CPU (XPS); threads for packet
#           processing and, on Firedancer's nodes, interrupts that wait for polling sockets; the smaller huge pages when a profile
#           wants two sizes.
# Why       Work that lands on the validator's CPUs delays shreds and votes. One declaration gives all masks, so that they agree
#           with isolcpus, irqaffinity and kubelet's reservation.
#           Not here: interrupt affinities (/proc/irq is out of a machine config's reach; irqaffinity= sets their default at boot
#           and the XDP agent moves them). Nothing pins NAPI threads: the kernel's scheduler places them.
# Where     Nodes whose profile has cpus, nic or two sizes of huge pages, and those whose interface has rpsCpus.
# Since     machine.sysfs in every version; SysfsConfig from Talos 1.14. Talos merges the two and the document wins.
# Source    Linux: Documentation/networking/scaling.rst, Documentation/core-api/workqueue.rst; Talos: pkg/machinery/kernel/kernel.go
# Check     The files read back from /sys on the node: KernelParamStatus only repeats what Talos wrote. mlx5 and ice replace
#           the XPS masks by their own when the queues change; those do the same job, and doctor accepts them.
slipway:
  name: steering
  documents:
    since: "1.14"
---
when: {style: classic, sysfs: some}
patch:
  - machine:
      sysfs: ${sysfs}
---
when: {style: documents, sysfs: some}
patch:
  - apiVersion: v1alpha1
    kind: SysfsConfig
    params: ${sysfs}
