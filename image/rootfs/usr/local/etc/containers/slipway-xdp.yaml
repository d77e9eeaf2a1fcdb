# The extension service ext-slipway-xdp: how Talos runs the agent (Talos: pkg/machinery/extensions/services).
# Talos ignores keys that it does not know and drops a service that it cannot read, both without a word to the operator:
# `slipway extension check` finds that before a node does.
name: slipway-xdp

container:
  # Relative to /usr/local/lib/containers/slipway-xdp, which holds one static executable and the compiled filter.
  entrypoint: ./usr/bin/xdp-agent
  args: [run]
  mounts:
    # The host's own bpffs. A fresh one would work too, but then pins would die with the container, nothing would be
    # protected while the agent restarts, and Cilium or bpftool would not see whose program is on the NIC.
    - source: /sys/fs/bpf
      destination: /sys/fs/bpf
      type: bind
      options: [rbind, rshared, rw]
    # Status, peers and counters as JSON files. They lie on the host's /run, so that the Talos API can read them
    # (talosctl read /run/slipway/xdp/status.json, slipway xdp status) without a port of our own.
    - source: /run/slipway
      destination: /run/slipway
      type: bind
      options: [rbind, rw]
    # The last good configuration and stake table, for a boot without a Solana RPC in reach. See depends below.
    - source: /var/lib/slipway
      destination: /var/lib/slipway
      type: bind
      options: [rbind, rw]
    # Whom to trust when a Solana RPC is asked by https: Talos' own list, with what a TrustedRootsConfig adds.
    # (/etc/hosts and /etc/resolv.conf are mounted by Talos itself.)
    - source: /etc/ssl/certs
      destination: /etc/ssl/certs
      type: bind
      options: [rbind, ro]
    # There is no mount for the configuration: Talos itself binds /usr/local/etc/slipway/xdp.json here, read-only, when
    # the machine config has an ExtensionServiceConfig named slipway-xdp, and restarts the service when it changes.
    # For a new document it does not, so Slipway does.
  security:
    # Receive and transmit steering (RPS, XPS) and threaded NAPI are set below /sys/class/net.
    writeableSysfs: true
    # Talos' usual list without /proc/irq, where the agent pins interrupts to the CPUs that the node layout names.
    readonlyPaths: [/proc/bus, /proc/fs, /proc/sys, /proc/sysrq-trigger]

depends:
  # Extension services start in maintenance mode already, before /var is mounted; a state folder made then would lie on
  # the wrong file system or end the start. cri is the first service behind /var. It comes before the kubelet.
  - service: cri
  # Never `configuration: true`: Talos ends a boot that waits 70 minutes for a service with a reboot, and then again.
  # Without a configuration the filter is off.

# The agent never ends by itself. If it is killed, the filter stays on the NIC by its pin until the agent is back.
restart: always
