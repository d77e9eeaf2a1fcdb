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
  enable-health-checking: {{ dig "healthChecking" true .Values.AsMap | quote }}
