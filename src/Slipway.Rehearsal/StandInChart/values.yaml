# Whatever values the real chart gets are accepted here too; these few are read.
updateStrategy:
  type: RollingUpdate
  rollingUpdate:
    maxUnavailable: 2
operator:
  replicas: 2
hubble:
  relay:
    enabled: true
  ui:
    enabled: true
