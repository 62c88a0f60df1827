# Compares: describe.
