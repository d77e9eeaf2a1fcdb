# A mainnet validator with a spare and the Jupiter API, on five machines at one switch that carries jumbo frames. './run' builds it.
# Cilium replaces kube-proxy, routes natively and answers by DSR. Hubble, with relay and UI, needs no key.
# The network is private, and your router routes one public address to each worker. datacenter.yaml has public links instead.
# Take addresses, identities, serial numbers and fingerprints from 'slipway init'.
name: solana
endpoint: https://10.0.0.10:6443
talos: {version: v1.12.12}
kubernetes: {version: v1.30.14} # the newest that Cilium 1.16 was tested with
cilium:
  version: v1.16.19 # neither gets fixes any more; 'slipway init' writes current versions
  masquerade: none # no NAT on the nodes: your router needs routes to the pods, and does NAT for them
network:
  operatorCIDRs: [10.0.1.0/24]
  virtualIP: 10.0.0.10
  tunnel: none # native routing and DSR
  mtu: 9000
policies:
  audit: false # enforced: only Jupiter's pods reach the RPC
  gossip: 8000-8030
xdp:
  mode: enforce
  stake: {rpc: "http://127.0.0.1:8899"}

profiles:
  validator-64:
    client: agave
    cpus:
      housekeeping: "0-1,32-33"
      network: "2-3,34-35"
      workload: "4-31,36-63"
      forOtherPods: 8 # Jupiter's; the validator gets 46
      isolation: interrupts
      governor: performance
    nic: {queues: 4}
    # An installer with the packet filter. Remove these two keys, and 'slipway extension installer --push REGISTRY/NAME' builds yours.
    installer: registry.example/installer:v1.12.12
    extensions: [example/slipway-xdp]

validators:
  - name: main
    image: registry.example/agave:v4.5.0
    cluster: mainnet
    voteAccount: YourVoteAccount1111111111111111111111111111
    nodes: [worker1, worker2]
    nodeArguments: {worker1: --bind-address 203.0.113.21, worker2: --bind-address 203.0.113.22}
    knownValidators: # Anza's list
      - 7Np41oeYqPefeNQEHSv1UDhYrehxin3NStELsSKCT4K2
      - GdnSyH3YtwcxFvQrVVJMm1JhTS4QVX7MFsX56uJLUfiZ
      - DE1bawNcRJB9rVm3buyMVfr8mBEoyyu73NBovf2oXJsJ
      - CakcnaRDHka2gXyfbEd2d3xsvkJkqsLw2akB3zsN1D2S
    memory: 640Gi # of 768, which leaves room for Jupiter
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
  # Talos creates Jupiter's objects together with the cluster. Change them with kubectl afterwards.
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
                          # By this alone Jupiter polls, which loads the validator. The manual's page on Jupiter adds Geyser.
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
