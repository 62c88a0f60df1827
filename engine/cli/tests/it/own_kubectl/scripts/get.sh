# Compares: get.
