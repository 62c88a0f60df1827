# The port of the Service.
port: 6379
