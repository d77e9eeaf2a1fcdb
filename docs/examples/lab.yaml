# Two machines on one public network with DHCP: a control plane, and a validator that follows testnet without voting.
# Network policies stay in audit mode, because policies.audit is omitted. Talos' firewall still closes the internal ports.
# The XDP filter is off, so you do not need to build an installer image.
# Replace the addresses, serial numbers and fingerprint with those that 'slipway init' reports.
name: lab
endpoint: https://203.0.113.11:6443
allowSingleEndpoint: true
talos: {version: v1.13.14}
kubernetes: {version: v1.36.4}
cilium: {version: v1.20.6, masquerade: ebpf, hostRouting: auto}
network:
  operatorCIDRs: [192.0.2.0/24]
  mtu: 1500
policies:
  gossip: 8000-8030

profiles:
  validator-32:
    client: agave
    cpus: {housekeeping: "0-1,16-17", workload: "2-15,18-31", isolation: interrupts, governor: performance}

nodes:
  - name: cp1
    address: 203.0.113.11
    role: controlplane
    install: {serial: S64GNE0R0000}
    maintenanceFingerprint: mwDcmX4IihcccG1FnLkYSrSL4y31bJ7GEOMJAzmsnEE=
  - name: worker1
    address: 203.0.113.21
    role: worker
    profile: validator-32
    install: {serial: S64GNE0R0003}
    disks:
      ledger: {serial: 7170A0B10003}
      accounts: {serial: 7170A0B20003}

validators:
  - name: test
    image: registry.example/agave:v4.5.0
    cluster: testnet
    nodes: [worker1]
    knownValidators: # the list that Anza publishes
      - 5D1fNXzvv5NjV1ysLjirC4WY92RNsVH18vjmcszZd8on
      - dDzy5SR3AXdYWVqbDEkVFdvSPCtS9ihF5kJkHCtXoFs
      - Ft5fbkqNa76vnsjYNwjDZUXoTWpP7VYm3mtsaQckQADN
      - eoKpUABi59aT4rR9HGS3LcMecfut9x7zJyodWWP43YQ
      - 9QxCLckBiJc783jnMvXZubK4wH86Eqqvashtrwvcsgkv
