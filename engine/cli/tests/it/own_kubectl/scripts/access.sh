# Compares: access.
