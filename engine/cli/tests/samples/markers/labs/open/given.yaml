# @public-comment-in-given-file@
apiVersion: v1
kind: ConfigMap
metadata: {name: given}
