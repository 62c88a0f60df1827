# @folder-comment@
apiVersion: v1
kind: ConfigMap
metadata: {name: starter}
