# Compares: rollout.
