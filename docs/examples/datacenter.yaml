# Five machines of your own: three control planes behind a virtual IP, and a voting validator with a spare on bonded public links.
# The spec also lets the daemon repair drift, and grants the Talos API access that scheduled etcd backups need.
# Replace the addresses, hardware identities, serial numbers and fingerprints with those that 'slipway init' reports.
name: solana
endpoint: https://10.0.0.10:6443
talos: {version: v1.13.14}
kubernetes: {version: v1.36.4}
cilium: {version: v1.20.6, masquerade: ebpf, hostRouting: auto}
maintenanceWindows: ["Sat,Sun 02:00-06:00 Europe/Berlin"]
network:
  operatorCIDRs: [10.0.1.0/24]
  privateCIDRs: [10.0.0.0/24]
  virtualIP: 10.0.0.10
  mtu: 9000 # the MTU of the private network
policies:
  audit: false
  gossip: 8000-8030
  rpcClients: [operators]
  open:
    exporter: {from: [operators]}
xdp:
  mode: guard
daemon:
  policy: repair
patches:
  controlPlane:
    - machine:
        features:
          kubernetesTalosAPIAccess: {enabled: true, allowedRoles: ["os:etcd:backup"], allowedKubernetesNamespaces: [talos-backup]}

profiles:
  validator-64:
    client: agave
    cpus: {housekeeping: "0-1,32-33", network: "2-3,34-35", workload: "4-31,36-63", isolation: interrupts, governor: performance}
    nic: {queues: 4}
    # A placeholder for an installer image with the XDP filter. Remove these two keys, and 'slipway up' builds the image.
    installer: registry.example/installer:v1.13.14
    extensions: [example/slipway-xdp]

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
    interface:
      name: bond0
      mtu: 1500
      bond: {members: [{name: enp1s0f0np0}, {name: enp1s0f1np1}], lacpRate: fast, xmitHashPolicy: layer3+4}
      addresses: [203.0.113.21/24]
      gateway: 203.0.113.1
    privateInterface: {name: eno1, addresses: [10.0.0.21/24]}
  - name: worker2
    address: 10.0.0.22
    role: worker
    profile: validator-64
    identity: {uuid: 5117a900-0000-4000-8000-000000000004}
    install: {serial: S64GNE0R0004}
    disks:
      ledger: {serial: 7170A0B10004}
      accounts: {serial: 7170A0B20004}
    interface:
      name: bond0
      mtu: 1500
      bond: {members: [{name: enp1s0f0np0}, {name: enp1s0f1np1}], lacpRate: fast, xmitHashPolicy: layer3+4}
      addresses: [203.0.113.22/24]
      gateway: 203.0.113.1
    privateInterface: {name: eno1, addresses: [10.0.0.22/24]}

validators:
  - name: main
    image: registry.example/agave:v4.5.0
    cluster: mainnet
    knownValidators: # the list that Anza publishes
      - 7Np41oeYqPefeNQEHSv1UDhYrehxin3NStELsSKCT4K2
      - GdnSyH3YtwcxFvQrVVJMm1JhTS4QVX7MFsX56uJLUfiZ
      - DE1bawNcRJB9rVm3buyMVfr8mBEoyyu73NBovf2oXJsJ
      - CakcnaRDHka2gXyfbEd2d3xsvkJkqsLw2akB3zsN1D2S
    voteAccount: YourVoteAccount1111111111111111111111111111
    nodes: [worker1, worker2]
    variables: {RUST_LOG: info}
    variablesFrom: [metrics] # a Secret that contains SOLANA_METRICS_CONFIG
