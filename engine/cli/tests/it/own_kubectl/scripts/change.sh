# Compares: change.
