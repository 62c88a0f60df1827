# Compares: apply.
