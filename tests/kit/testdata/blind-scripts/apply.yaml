# Applies the healthy manifests, and restarts the pods.
steps:
  - apply: {file: healthy/others.yaml}
  - apply: {file: healthy/workloads.yaml}
  - kubectl: rollout restart deployment -n shop
