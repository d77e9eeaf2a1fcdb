apiVersion: apps/v1
kind: Deployment
metadata:
  name: cilium-operator
  namespace: {{ .Release.Namespace }}
  labels:
    name: cilium-operator
spec:
  replicas: {{ .Values.operator.replicas }}
  selector:
    matchLabels:
      name: cilium-operator
  template:
    metadata:
      labels:
        name: cilium-operator
        app.kubernetes.io/part-of: cilium
    spec:
      hostNetwork: true
      # So that one lost node does not take all operators with it.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    name: cilium-operator
      tolerations:
        - operator: Exists
      containers:
        - name: cilium-operator
          image: "slipway.invalid/stand-in/cilium-operator:{{ .Chart.Version }}"
