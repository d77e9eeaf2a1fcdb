name: rehearsal
endpoint: https://127.71.184.253:6443
talos:
  version: v1.13.9
kubernetes:
  version: v1.34.1
network:
  podCIDRs: [10.244.0.0/16]
  serviceCIDRs: [10.96.0.0/12]
  operatorCIDRs: [127.0.0.0/8]
  mtu: 9000
secrets: secrets.yaml
cilium:
  version: v1.16.19
  chart: {standIn: true}
  values: {debug: {enabled: true}}
xdp: {mode: enforce, stake: {rpc: "http://127.0.0.1:8899"}}
profiles:
  agave: {installer: "registry.example/installer-slipway-xdp-2:v1.13.9"}
nodes:
- name: cp1
  address: 127.71.184.1
  role: controlplane
  identity: {uuid: 5117a900-0000-4000-8000-000000000000, serial: SLW0000, mac: "52:54:00:00:00:00"}
  install: {serial: S64GNE0R0000}
  interface: {name: enp1s0f0np0}
  maintenanceFingerprint: "a+noisVSa9dI/n5FlnfVOfmI6QVD6AdMmLC+RTt+Uck="
- name: w1
  address: 127.71.184.2
  role: worker
  identity: {uuid: 5117a900-0000-4000-8000-000000000001, serial: SLW0001, mac: "52:54:00:00:00:01"}
  install: {serial: S64GNE0R0001}
  interface: {name: enp1s0f0np0}
  profile: agave
  disks: {ledger: {serial: 7170A0B10001 }, accounts: {serial: 7170A0B20001 } }
  maintenanceFingerprint: "/w6ZRPeKqTk8eSM5qJatrGVRfEhrb/bJb/6swMLPLdQ="
policies: {gossip: 8000-8030}
