crds:
  # Set this to false if the cluster already has the CustomResourceDefinition.
  install: true
  # Whether the CustomResourceDefinition, and with it every CronTab, stays after helm uninstall.
  keep: true
