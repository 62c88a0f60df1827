# Compares: outputs.
