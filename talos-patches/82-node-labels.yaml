# Labels and taints of the Kubernetes node
#
# What      The labels and taints that cluster.yaml gives the node, and on validators' nodes slipway/role=validator.
#           With allowSchedulingOnControlPlanes, control planes lose their own taint.
# Why       The policies on validators find their nodes by that label, and a taint keeps other pods off them. Kubernetes
#           refuses a worker's change of its own taints, so a run sets them on its Node: see
#           docs/how-to/manage-nodes.md#taints.
# Where     Nodes that have some.
# Since     machine.nodeLabels and machine.nodeTaints in every version; KubeNodeConfig from Talos 1.14, which must not stand beside
#           the old fields, nor beside those that it took over.
# Source    Talos: pkg/machinery/config/types/k8s/node.go; Kubernetes: NodeRestriction limits labels under kubernetes.io on workers
# Check     The resource NodeStatuses of the node, or kubectl get nodes --show-labels.
slipway:
  name: node-labels
  documents:
    since: "1.14"
    unless: [machine.nodeLabels, machine.nodeTaints, machine.nodeAnnotations, cluster.allowSchedulingOnControlPlanes, machine.kubelet]
---
when: {style: classic, labels: some}
patch:
  - machine:
      nodeLabels: ${labels}
---
when: {style: classic, taints: some}
patch:
  - machine:
      nodeTaints: ${taints}
---
when: {style: documents, labels: some}
patch:
  - apiVersion: v1alpha1
    kind: KubeNodeConfig
    labels: ${labels}
---
when: {style: documents, taints: some}
patch:
  - apiVersion: v1alpha1
    kind: KubeNodeConfig
    taints: ${taints}
---
when: {style: classic, role: controlplane, scheduling: anywhere}
patch:
  - cluster:
      allowSchedulingOnControlPlanes: true
---
# Only a key that exists can be deleted, and a base config may lack this one.
when: {style: documents, role: controlplane, scheduling: anywhere}
patch:
  - apiVersion: v1alpha1
    kind: KubeNodeConfig
    taints: {node-role.kubernetes.io/control-plane: NoSchedule}
---
when: {style: documents, role: controlplane, scheduling: anywhere}
patch:
  - apiVersion: v1alpha1
    kind: KubeNodeConfig
    taints: {node-role.kubernetes.io/control-plane: {$patch: delete}}
