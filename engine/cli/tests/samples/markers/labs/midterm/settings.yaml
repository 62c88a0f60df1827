# @exam-manifest-comment@
apiVersion: v1
kind: ConfigMap
metadata: {name: @paper-setup@}
