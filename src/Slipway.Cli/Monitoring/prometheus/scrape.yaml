# Jobs for a Prometheus that runs as a pod of the cluster; its service account must be allowed to list nodes and pods.
# Alerts and dashboards need the label 'node' that these jobs set. Cilium's own ServiceMonitors set it as well.
scrape_configs:
  - job_name: slipway
    # 'slipway serve --listen 0.0.0.0:9469': put the machine's address here.
    static_configs: [{targets: ["slipway.example:9469"]}]

  - job_name: slipway-xdp
    kubernetes_sd_configs: [{role: node}]
    relabel_configs:
      - {source_labels: [__meta_kubernetes_node_label_slipway_role], regex: validator, action: keep}
      - {source_labels: [__meta_kubernetes_node_address_InternalIP], replacement: "$1:9967", target_label: __address__}
      - {source_labels: [__meta_kubernetes_node_name], target_label: node}

  - job_name: cilium-agent
    kubernetes_sd_configs: [{role: pod, namespaces: {names: [kube-system]}}]
    relabel_configs:
      - {source_labels: [__meta_kubernetes_pod_label_k8s_app, __meta_kubernetes_pod_container_name], regex: cilium;cilium-agent, action: keep}
      - {source_labels: [__meta_kubernetes_pod_container_port_name], regex: prometheus, action: keep}
      - {source_labels: [__meta_kubernetes_pod_node_name], target_label: node}

  - job_name: hubble
    kubernetes_sd_configs: [{role: pod, namespaces: {names: [kube-system]}}]
    relabel_configs:
      - {source_labels: [__meta_kubernetes_pod_label_k8s_app, __meta_kubernetes_pod_container_name], regex: cilium;cilium-agent, action: keep}
      - {source_labels: [__meta_kubernetes_pod_container_port_name], regex: hubble-metrics, action: keep}
      - {source_labels: [__meta_kubernetes_pod_node_name], target_label: node}
