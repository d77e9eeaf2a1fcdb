name: rehearsal
endpoint: https://127.71.107.253:6443
talos:
  version: v1.13.9
kubernetes:
  version: v1.34.1
network:
  podCIDRs: [10.244.0.0/16]
  serviceCIDRs: [10.96.0.0/12]
  operatorCIDRs: [127.0.0.0/8]
  mtu: 9000
  virtualIP: 127.71.107.253
secrets: secrets.yaml
cilium:
  version: v1.16.19
  chart: {standIn: true}
policies: {gossip: 8000-8030}
xdp: {mode: observe, stake: {rpc: "https://rpc.example"}}
profiles:
  agave: {installer: "registry.example/installer-slipway-xdp-2:v1.13.9"}
nodes:
- name: cp1
  address: 127.71.107.1
  role: controlplane
  identity: {uuid: 5117a900-0000-4000-8000-000000000000, serial: SLW0000, mac: "52:54:00:00:00:00"}
  install: {serial: S64GNE0R0000}
  interface: {name: enp1s0f0np0}
  maintenanceFingerprint: "NjDitxJR0B7E304laAhuNr00GTharTHO2YQtynV5y80="
- name: w1
  address: 127.71.107.2
  role: worker
  identity: {uuid: 5117a900-0000-4000-8000-000000000001, serial: SLW0001, mac: "52:54:00:00:00:01"}
  install: {serial: S64GNE0R0001}
  interface: {name: enp1s0f0np0}
  profile: agave
  disks: {ledger: {serial: 7170A0B10001 }, accounts: {serial: 7170A0B20001 } }
  maintenanceFingerprint: "OkQgaDVxvbO1F/32jMcby9HTBh9vYfOvwLhdMKr1X3w="
- name: w2
  address: 127.71.107.3
  role: worker
  identity: {uuid: 5117a900-0000-4000-8000-000000000002, serial: SLW0002, mac: "52:54:00:00:00:02"}
  install: {serial: S64GNE0R0002}
  interface: {name: enp1s0f0np0}
  profile: agave
  disks: {ledger: {serial: 7170A0B10002 }, accounts: {serial: 7170A0B20002 } }
  maintenanceFingerprint: "2xejBPJYtDEjSDVnt9w83EHHkbLOLNIFijSCJ6KQuhc="
validators:
- name: main
  image: registry.example/agave:v4.3.2
  cluster: testnet
  voteAccount: Vote111111111111111111111111111111111111111
  nodes: [w1, w2]
  patch: {spec: {containers: [{name: validator, readinessProbe: {periodSeconds: 5}}]}}
