{{- if .Values.hubble.ui.enabled }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hubble-ui
  namespace: {{ .Release.Namespace }}
  labels:
    k8s-app: hubble-ui
    app.kubernetes.io/part-of: cilium
spec:
  replicas: 1
  selector:
    matchLabels:
      k8s-app: hubble-ui
  template:
    metadata:
      labels:
        k8s-app: hubble-ui
        app.kubernetes.io/part-of: cilium
    spec:
      containers:
        - name: frontend
          image: "slipway.invalid/stand-in/hubble-ui:{{ .Chart.Version }}"
          volumeMounts:
            - name: tmp-dir
              mountPath: /tmp
      volumes:
        # As in the real chart: whoever drains a node meets it.
        - name: tmp-dir
          emptyDir: {}
{{- end }}
