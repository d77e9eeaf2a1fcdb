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
    spec:
      hostNetwork: true
      tolerations:
        - operator: Exists
      containers:
        - name: cilium-operator
          image: "slipway.invalid/stand-in/cilium-operator:{{ .Chart.Version }}"
