# Replaces only the Deployments and Services, as `kubectl replace --force` does.
steps:
  - kubectl: delete deployments,services --all -n shop
  - create: {file: healthy/workloads.yaml}
