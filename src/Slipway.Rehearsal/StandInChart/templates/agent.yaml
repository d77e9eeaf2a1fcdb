apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: cilium
  namespace: {{ .Release.Namespace }}
  labels:
    k8s-app: cilium
spec:
  selector:
    matchLabels:
      k8s-app: cilium
  updateStrategy:
    {{- toYaml .Values.updateStrategy | nindent 4 }}
  template:
    metadata:
      labels:
        k8s-app: cilium
      annotations:
        # New values roll the agents, as rollOutCiliumPods does.
        checksum/config: {{ include (print $.Template.BasePath "/configmap.yaml") . | sha256sum | quote }}
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      tolerations:
        - operator: Exists
      containers:
        - name: cilium-agent
          image: "slipway.invalid/stand-in/cilium:{{ .Chart.Version }}"
          command: [cilium-agent, --config-dir=/tmp/cilium/config-map]
          volumeMounts:
            - name: config
              mountPath: /tmp/cilium/config-map
      volumes:
        - name: config
          configMap:
            name: cilium-config
