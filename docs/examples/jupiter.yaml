# A mainnet validator with a spare and the Jupiter API, on five machines that share a switch with jumbo frames.
# './run' builds this cluster on simulated machines.
# Cilium replaces kube-proxy, and uses native routing with direct server return (DSR). Hubble, its relay and its UI are on by default.
# The network is private, and your router routes one public address to each worker. For public links, see datacenter.yaml.
# Replace the addresses, hardware identities, serial numbers and fingerprints with those that 'slipway init' reports.
name: solana
endpoint: https://10.0.0.10:6443
talos: {version: v1.12.12}
kubernetes: {version: v1.30.14} # the newest minor version that Cilium 1.16 was tested with
cilium:
  version: v1.16.19 # Cilium 1.16 and Kubernetes 1.30 no longer receive fixes; 'slipway init' writes current versions
  masquerade: none # no masquerading on the nodes: your router needs routes to the pod range, and must do NAT for it
network:
  operatorCIDRs: [10.0.1.0/24]
  virtualIP: 10.0.0.10
  tunnel: none # native routing and DSR
  mtu: 9000
policies:
  audit: false # network policies are enforced, so only Jupiter's pods can reach the RPC
  gossip: 8000-8030
xdp:
  mode: guard # drops floods

profiles:
  validator-64:
    client: agave
    cpus:
      housekeeping: "0-1,32-33"
      network: "2-3,34-35"
      workload: "4-31,36-63"
      forOtherPods: 8 # reserved for Jupiter; the validator gets 46 CPUs
      isolation: interrupts
      governor: performance
    nic: {queues: 4}
    # A placeholder for an installer image with the XDP filter. To build your own image, remove these two keys and run
    # 'slipway extension installer --push REGISTRY/NAME'.
    installer: registry.example/installer:v1.12.12
    extensions: [example/slipway-xdp]

validators:
  - name: main
    image: registry.example/agave:v4.5.0
    cluster: mainnet
    voteAccount: YourVoteAccount1111111111111111111111111111
    nodes: [worker1, worker2]
    nodeArguments: {worker1: --bind-address 203.0.113.21, worker2: --bind-address 203.0.113.22}
    knownValidators: # the list that Anza publishes
      - 7Np41oeYqPefeNQEHSv1UDhYrehxin3NStELsSKCT4K2
      - GdnSyH3YtwcxFvQrVVJMm1JhTS4QVX7MFsX56uJLUfiZ
      - DE1bawNcRJB9rVm3buyMVfr8mBEoyyu73NBovf2oXJsJ
      - CakcnaRDHka2gXyfbEd2d3xsvkJkqsLw2akB3zsN1D2S
    memory: 640Gi # the machine has 768 GiB, so this leaves room for Jupiter
    rpcService: true

nodes:
  - name: cp1
    address: 10.0.0.11
    role: controlplane
    identity: {uuid: 5117a900-0000-4000-8000-000000000000}
    install: {serial: S64GNE0R0000}
    interface: {name: eno1, addresses: [10.0.0.11/24], gateway: 10.0.0.1}
    maintenanceFingerprint: mwDcmX4IihcccG1FnLkYSrSL4y31bJ7GEOMJAzmsnEE=
  - name: cp2
    address: 10.0.0.12
    role: controlplane
    identity: {uuid: 5117a900-0000-4000-8000-000000000001}
    install: {serial: S64GNE0R0001}
    interface: {name: eno1, addresses: [10.0.0.12/24], gateway: 10.0.0.1}
    maintenanceFingerprint: f4omc/bHA9AJMRUUZ7QphC80NeX5s30TUGyHMQCKiDM=
  - name: cp3
    address: 10.0.0.13
    role: controlplane
    identity: {uuid: 5117a900-0000-4000-8000-000000000002}
    install: {serial: S64GNE0R0002}
    interface: {name: eno1, addresses: [10.0.0.13/24], gateway: 10.0.0.1}
    maintenanceFingerprint: KcbMCaVZKEmyAkq2SSr4Nq2TwfIU7jJdA7AFOPrz/9M=
  - name: worker1
    address: 10.0.0.21
    role: worker
    profile: validator-64
    identity: {uuid: 5117a900-0000-4000-8000-000000000003}
    install: {serial: S64GNE0R0003}
    disks:
      ledger: {serial: 7170A0B10003}
      accounts: {serial: 7170A0B20003}
    interface: {name: enp1s0f0np0, addresses: [10.0.0.21/24, 203.0.113.21/32], gateway: 10.0.0.1}
  - name: worker2
    address: 10.0.0.22
    role: worker
    profile: validator-64
    identity: {uuid: 5117a900-0000-4000-8000-000000000004}
    install: {serial: S64GNE0R0004}
    disks:
      ledger: {serial: 7170A0B10004}
      accounts: {serial: 7170A0B20004}
    interface: {name: enp1s0f0np0, addresses: [10.0.0.22/24, 203.0.113.22/32], gateway: 10.0.0.1}

patches:
  # Talos creates Jupiter's objects when it bootstraps the cluster. To change them later, use kubectl.
  controlPlane:
    - cluster:
        inlineManifests:
          - name: jupiter
            contents: |
              apiVersion: v1
              kind: Namespace
              metadata: {name: jupiter}
              ---
              apiVersion: scheduling.k8s.io/v1
              kind: PriorityClass
              metadata: {name: below-validators}
              description: Such a pod is evicted when a validator needs its CPUs or memory.
              value: -1
              ---
              apiVersion: apps/v1
              kind: Deployment
              metadata: {name: jupiter-api, namespace: jupiter}
              spec:
                replicas: 1
                selector: {matchLabels: {app: jupiter-api}}
                template:
                  metadata: {labels: {app: jupiter-api}}
                  spec:
                    nodeSelector: {slipway/role: validator}
                    priorityClassName: below-validators
                    automountServiceAccountToken: false
                    securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
                    containers:
                      - name: api
                        image: registry.example/jupiter-swap-api:v6
                        env:
                          # With only RPC_URL, Jupiter polls the validator, which adds load. In production, also use Geyser.
                          - {name: RPC_URL, value: "http://main-rpc.validators.svc.cluster.local:8899"}
                          - {name: TOTAL_THREAD_COUNT, value: "8"}
                        readinessProbe: {tcpSocket: {port: 8080}}
                        resources: {limits: {cpu: "8", memory: 64Gi}}
                        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              ---
              apiVersion: v1
              kind: Service
              metadata: {name: jupiter-api, namespace: jupiter}
              spec:
                selector: {app: jupiter-api}
                ports: [{name: http, port: 8080}]
