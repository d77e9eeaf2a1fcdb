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
      {{- if or .Values.rollOutCiliumPods .Values.podAnnotations }}
      annotations:
        {{- if .Values.rollOutCiliumPods }}
        checksum/config: {{ include (print $.Template.BasePath "/configmap.yaml") . | sha256sum | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      tolerations:
        - operator: Exists
      initContainers:
        # The real chart's only request (its value cni.resources). The scheduler counts it for as long as the pod lives.
        - name: install-cni-binaries
          image: "slipway.invalid/stand-in/cilium:{{ .Chart.Version }}"
          command: ["true"]
          resources:
            requests:
              cpu: 100m
              memory: 10Mi
      containers:
        - name: cilium-agent
          image: "slipway.invalid/stand-in/cilium:{{ .Chart.Version }}"
          command: [cilium-agent, --config-dir=/tmp/cilium/config-map]
          volumeMounts:
            - name: config
              mountPath: /config
      volumes:
        - name: config
          configMap:
            name: cilium-config
