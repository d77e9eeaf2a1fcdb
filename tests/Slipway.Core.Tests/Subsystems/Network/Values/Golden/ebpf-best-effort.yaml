cluster:
  name: sol
k8sServiceHost: localhost
k8sServicePort: 7445
ipam:
  mode: kubernetes
ipv4:
  enabled: true
ipv6:
  enabled: false
routingMode: native
autoDirectNodeRoutes: true
MTU: 9000
ipv4NativeRoutingCIDR: "10.244.0.0/16"
bpf:
  masquerade: true
  hostLegacyRouting: true
  events:
    trace:
      enabled: false
  autoMount:
    enabled: true
enableIPv4Masquerade: true
enableIPv6Masquerade: false
kubeProxyReplacement: true
socketLB:
  enabled: true
loadBalancer:
  mode: dsr
  dsrDispatch: opt
  acceleration: best-effort
bandwidthManager:
  enabled: true
  bbr: false
hostFirewall:
  enabled: true
policyEnforcementMode: default
policyAuditMode: true
l7Proxy: true
dnsProxy:
  dnsRejectResponseCode: nameError
  enableDnsCompression: true
rollOutCiliumPods: true
updateStrategy:
  rollingUpdate:
    maxUnavailable: 1
prometheus:
  enabled: true
  port: 9962
operator:
  replicas: 2
  rollOutPods: true
  prometheus:
    enabled: true
    port: 9963
envoy:
  enabled: true
  rollOutPods: true
  prometheus:
    enabled: true
    port: "9964"
cgroup:
  autoMount:
    enabled: false
  hostRoot: /sys/fs/cgroup
sysctlfix:
  enabled: false
cni:
  exclusive: true
securityContext:
  capabilities:
    ciliumAgent:
      - CHOWN
      - KILL
      - NET_ADMIN
      - NET_RAW
      - IPC_LOCK
      - SYS_ADMIN
      - SYS_RESOURCE
      - DAC_OVERRIDE
      - FOWNER
      - SETGID
      - SETUID
    cleanCiliumState:
      - NET_ADMIN
      - SYS_ADMIN
      - SYS_RESOURCE
hubble:
  enabled: true
  relay:
    enabled: true
    rollOutPods: true
    prometheus:
      enabled: true
      port: 9966
  ui:
    enabled: true
    rollOutPods: true
  tls:
    enabled: true
    auto:
      enabled: true
      method: helm
  metrics:
    enabled:
      - dns
      - drop
      - tcp
      - flow
      - port-distribution
      - icmp
      - policy
    port: 9965
  export:
    fileMaxSizeMb: 10
    fileMaxBackups: 3
    static:
      enabled: true
      filePath: /var/run/cilium/hubble/events.log
      allowList:
        - '{"verdict":["DROPPED","ERROR","AUDIT"]}'
      denyList: []
      fieldMask: []
    dynamic:
      enabled: false
