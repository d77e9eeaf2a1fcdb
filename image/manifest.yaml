# What the imager reads of a system extension before it puts it into an installer (Talos: pkg/machinery/extensions).
# The image consists of this file and rootfs/, and of nothing else: Talos refuses any third name at the top.
version: v1alpha1
metadata:
  name: slipway-xdp
  # Raise it when the filter or the agent changes (see README.md). It shows in `talosctl get extensions` and in `slipway status`.
  version: 0.8.0
  author: Slipway
  description: |
    A stake-aware XDP filter for Solana validators and the agent that loads it, before Kubernetes starts.
  compatibility:
    talos:
      # Slipway speaks to 1.10 and later. There is no upper bound, because the agent finds out what a kernel can do by
      # trying it, and a bound would only keep the extension out of an upgrade that it would have survived.
      version: ">= v1.10.0"
