# Compares: create.
