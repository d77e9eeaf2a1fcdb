# The Jupiter API for a validator named main. Set your image first. See ../../how-to/connect-jupiter.md.
apiVersion: v1
kind: Namespace
metadata: {name: jupiter}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: below-validators}
description: Such a pod is evicted when a validator needs its CPUs or memory.
value: -1
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: jupiter-api, namespace: jupiter}
spec:
  replicas: 1
  selector: {matchLabels: {app: jupiter-api}}
  template:
    metadata: {labels: {app: jupiter-api}}
    spec:
      nodeSelector: {slipway/role: validator}
      priorityClassName: below-validators
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: api
          image: registry.example/jupiter-swap-api:v6
          env:
            # With only RPC_URL, Jupiter polls the validator, which adds load. In production, also use Geyser.
            - {name: RPC_URL, value: "http://main-rpc.validators.svc.cluster.local:8899"}
            - {name: TOTAL_THREAD_COUNT, value: "8"}
          readinessProbe: {tcpSocket: {port: 8080}}
          resources: {limits: {cpu: "8", memory: 64Gi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: v1
kind: Service
metadata: {name: jupiter-api, namespace: jupiter}
spec:
  selector: {app: jupiter-api}
  ports: [{name: http, port: 8080}]
