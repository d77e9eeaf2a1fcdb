{{- if .Values.hubble.relay.enabled }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hubble-relay
  namespace: {{ .Release.Namespace }}
  labels:
    k8s-app: hubble-relay
spec:
  replicas: 1
  selector:
    matchLabels:
      k8s-app: hubble-relay
  template:
    metadata:
      labels:
        k8s-app: hubble-relay
    spec:
      containers:
        - name: hubble-relay
          image: "slipway.invalid/stand-in/hubble-relay:{{ .Chart.Version }}"
---
apiVersion: v1
kind: Service
metadata:
  name: hubble-relay
  namespace: {{ .Release.Namespace }}
  labels:
    k8s-app: hubble-relay
spec:
  selector:
    k8s-app: hubble-relay
  ports:
    - port: 80
      targetPort: 4245
{{- end }}
