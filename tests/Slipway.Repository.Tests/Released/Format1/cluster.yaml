name: rehearsal
endpoint: https://127.71.82.253:6443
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
xdp: {mode: enforce}
profiles:
  agave: {installer: "registry.example/installer-slipway-xdp-2:v1.13.9"}
nodes:
- name: cp1
  address: 127.71.82.1
  role: controlplane
  identity: {uuid: 5117a900-0000-4000-8000-000000000000, serial: SLW0000, mac: "52:54:00:00:00:00"}
  install: {serial: S64GNE0R0000}
  interface: {name: enp1s0f0np0}
  maintenanceFingerprint: "849BUsvDqPWAMr9/xWU2P9+NNayRvZfQzALR+wajJdg="
- name: w1
  address: 127.71.82.2
  role: worker
  identity: {uuid: 5117a900-0000-4000-8000-000000000001, serial: SLW0001, mac: "52:54:00:00:00:01"}
  install: {serial: S64GNE0R0001}
  interface: {name: enp1s0f0np0}
  profile: agave
  maintenanceFingerprint: "R2yHku6bNJJmPq/sZKeM+EiossmcF4eW68iDGEiSB/o="
policies: {gossip: 8000-8030}
