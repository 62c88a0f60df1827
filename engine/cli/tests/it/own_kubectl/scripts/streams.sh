# Compares: streams.
