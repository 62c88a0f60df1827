# @manifest-comment@, see old.txt
apiVersion: v1
kind: ConfigMap
metadata: {name: long}
