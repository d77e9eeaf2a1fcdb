apiVersion: v1
kind: ConfigMap
metadata:
  name: cilium-config
  namespace: {{ .Release.Namespace }}
data:
  stand-in: "true"
  cluster-name: {{ dig "cluster" "name" "default" .Values.AsMap | quote }}
  ipam: {{ dig "ipam" "mode" "cluster-pool" .Values.AsMap | quote }}
  routing-mode: {{ .Values.routingMode | default "tunnel" | quote }}
  mtu: {{ .Values.MTU | default 1500 | quote }}
  kube-proxy-replacement: {{ .Values.kubeProxyReplacement | default false | quote }}
  policy-audit-mode: {{ .Values.policyAuditMode | default false | quote }}
  enable-ipv4-masquerade: {{ dig "enableIPv4Masquerade" true .Values.AsMap | quote }}
  enable-bpf-masquerade: {{ dig "bpf" "masquerade" false .Values.AsMap | quote }}
  enable-host-legacy-routing: {{ dig "bpf" "hostLegacyRouting" false .Values.AsMap | quote }}
  enable-bandwidth-manager: {{ (.Values.bandwidthManager | default dict).enabled | default false | quote }}
  bpf-lb-mode: {{ dig "loadBalancer" "mode" "snat" .Values.AsMap | quote }}
  enable-hubble: {{ dig "hubble" "enabled" true .Values.AsMap | quote }}
  {{- if dig "hubble" "export" "static" "enabled" false .Values.AsMap }}
  hubble-export-file-path: {{ .Values.hubble.export.static.filePath | default "/var/run/cilium/hubble/events.log" | quote }}
  {{- end }}
  enable-health-checking: {{ dig "healthChecking" true .Values.AsMap | quote }}
  enable-host-firewall: {{ dig "hostFirewall" "enabled" false .Values.AsMap | quote }}
  enable-ipv4: {{ dig "ipv4" "enabled" true .Values.AsMap | quote }}
  enable-ipv6: {{ dig "ipv6" "enabled" false .Values.AsMap | quote }}
  enable-ipv6-masquerade: {{ dig "enableIPv6Masquerade" true .Values.AsMap | quote }}
  tunnel-protocol: {{ .Values.tunnelProtocol | default "vxlan" | quote }}
  tunnel-port: {{ .Values.tunnelPort | default 0 | quote }}
  auto-direct-node-routes: {{ .Values.autoDirectNodeRoutes | default false | quote }}
  ipv4-native-routing-cidr: {{ .Values.ipv4NativeRoutingCIDR | default "" | quote }}
  ipv6-native-routing-cidr: {{ .Values.ipv6NativeRoutingCIDR | default "" | quote }}
  bpf-lb-dsr-dispatch: {{ dig "loadBalancer" "dsrDispatch" "opt" .Values.AsMap | quote }}
  bpf-lb-acceleration: {{ dig "loadBalancer" "acceleration" "disabled" .Values.AsMap | quote }}
