# What the XDP agent is told
#
# What      The file /usr/local/etc/slipway/xdp.json of the extension service slipway-xdp: mode, interface, guarded ports, who is
#           trusted (operators, the cluster's nodes) and who is banned, where stake is learnt, and the CPUs for the NIC's interrupts.
#           Beside it stake.json, when cluster.yaml names a list of stake instead of an RPC.
# Why       The agent travels inside the system extension and knows nothing of the cluster. All of this is in cluster.yaml
#           already; what Talos can set by itself (RPS, XPS: 75-steering.yaml) is not repeated here.
# Where     Validators' nodes. With xdp.mode off, the nodes whose image has the extension.
# Since     ExtensionServiceConfig from Talos 1.7. A change restarts the service; for a new document Slipway does.
# Source    Talos: pkg/machinery/config/types/runtime/extensions/service_config.go
# Check     The service ext-slipway-xdp is healthy, and its status tells this configuration.
slipway:
  name: xdp-agent
  documents:
    since: "1.10"
---
when: {style: documents, agent: "on"}
patch:
  - apiVersion: v1alpha1
    kind: ExtensionServiceConfig
    name: slipway-xdp
    configFiles:
      - mountPath: /usr/local/etc/slipway/xdp.json
        content: ${agent-config}
---
when: {style: documents, agent: "on", stake: listed}
patch:
  - apiVersion: v1alpha1
    kind: ExtensionServiceConfig
    name: slipway-xdp
    configFiles:
      - mountPath: /usr/local/etc/slipway/stake.json
        content: ${stake-list}
