# Five rented machines with public /31 addresses and a private VLAN: three control planes, and a voting mainnet validator with a spare.
# The validator runs Jito's build with BAM.
# Replace the addresses, hardware identities, serial numbers and fingerprints with those that 'slipway init' reports.
name: solana
endpoint: https://api.solana.example.org:6443 # a DNS name that resolves to the three control planes
talos: {version: v1.13.14}
kubernetes: {version: v1.36.4}
cilium: {version: v1.20.6, hostRouting: auto}
maintenanceWindows: ["Tue-Thu 09:00-15:00 UTC"]
network:
  operatorCIDRs: [192.0.2.0/24]
  mtu: 1400 # the MTU of the VLAN; the public links keep 1500
  tunnel: vxlan
policies:
  audit: false
  hostFirewall: true # all nodes block by default, so outsiders cannot reach the control planes' Talos API and Kubernetes API
  gossip: 8000-8030
xdp:
  mode: guard
patches:
  # For scheduled etcd backups: Talos issues a certificate to the backup pods, and its firewall allows pods to reach the Talos API.
  controlPlane:
    - machine:
        features:
          kubernetesTalosAPIAccess: {enabled: true, allowedRoles: ["os:etcd:backup"], allowedKubernetesNamespaces: [talos-backup]}
    - apiVersion: v1alpha1
      kind: NetworkRuleConfig
      name: talos-backup
      portSelector: {ports: [50000], protocol: tcp}
      ingress: [{subnet: 10.244.0.0/16}]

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
    address: 203.0.113.11
    role: controlplane
    identity: {uuid: 5117a900-0000-4000-8000-000000000000}
    install: {serial: S64GNE0R0000}
    interface: {name: eth0, mtu: 1500, addresses: [203.0.113.11/31], gateway: 203.0.113.10}
    privateInterface: {name: eth0, vlan: {id: 4000, addresses: [10.0.0.11/24]}}
    maintenanceFingerprint: mwDcmX4IihcccG1FnLkYSrSL4y31bJ7GEOMJAzmsnEE=
  - name: cp2
    address: 203.0.113.21
    role: controlplane
    identity: {uuid: 5117a900-0000-4000-8000-000000000001}
    install: {serial: S64GNE0R0001}
    interface: {name: eth0, mtu: 1500, addresses: [203.0.113.21/31], gateway: 203.0.113.20}
    privateInterface: {name: eth0, vlan: {id: 4000, addresses: [10.0.0.12/24]}}
    maintenanceFingerprint: f4omc/bHA9AJMRUUZ7QphC80NeX5s30TUGyHMQCKiDM=
  - name: cp3
    address: 203.0.113.31
    role: controlplane
    identity: {uuid: 5117a900-0000-4000-8000-000000000002}
    install: {serial: S64GNE0R0002}
    interface: {name: eth0, mtu: 1500, addresses: [203.0.113.31/31], gateway: 203.0.113.30}
    privateInterface: {name: eth0, vlan: {id: 4000, addresses: [10.0.0.13/24]}}
    maintenanceFingerprint: KcbMCaVZKEmyAkq2SSr4Nq2TwfIU7jJdA7AFOPrz/9M=
  - name: worker1
    address: 198.51.100.21
    role: worker
    profile: validator-64
    identity: {uuid: 5117a900-0000-4000-8000-000000000003}
    install: {serial: S64GNE0R0003}
    disks:
      ledger: {serial: 7170A0B10003}
      accounts: {serial: 7170A0B20003}
    interface: {name: eth0, mtu: 1500, addresses: [198.51.100.21/31], gateway: 198.51.100.20}
    privateInterface: {name: eth0, vlan: {id: 4000, addresses: [10.0.0.21/24]}}
  - name: worker2
    address: 198.51.100.131
    role: worker
    profile: validator-64
    identity: {uuid: 5117a900-0000-4000-8000-000000000004}
    install: {serial: S64GNE0R0004}
    disks:
      ledger: {serial: 7170A0B10004}
      accounts: {serial: 7170A0B20004}
    interface: {name: eth0, mtu: 1500, addresses: [198.51.100.131/31], gateway: 198.51.100.130}
    privateInterface: {name: eth0, vlan: {id: 4000, addresses: [10.0.0.22/24]}}

validators:
  - name: main
    image: registry.example/jito:v4.5.0-jito
    cluster: mainnet # also selects the addresses of Jito's on-chain programs
    voteAccount: YourVoteAccount1111111111111111111111111111
    nodes: [worker1, worker2]
    knownValidators: # the list that Anza publishes
      - 7Np41oeYqPefeNQEHSv1UDhYrehxin3NStELsSKCT4K2
      - GdnSyH3YtwcxFvQrVVJMm1JhTS4QVX7MFsX56uJLUfiZ
      - DE1bawNcRJB9rVm3buyMVfr8mBEoyyu73NBovf2oXJsJ
      - CakcnaRDHka2gXyfbEd2d3xsvkJkqsLw2akB3zsN1D2S
    arguments: |
      --commission-bps 800 # your share of the tips: 8 %
      --bam-url http://frankfurt.mainnet.bam.jito.wtf
      --block-engine-url https://frankfurt.mainnet.block-engine.jito.wtf
      --shred-receiver-address 203.0.113.201:1002 # take your region's from Jito's documentation
    nodeArguments:
      worker2: | # the spare is in another region
        --bam-url http://amsterdam.mainnet.bam.jito.wtf
        --block-engine-url https://amsterdam.mainnet.block-engine.jito.wtf
        --shred-receiver-address 203.0.113.202:1002
