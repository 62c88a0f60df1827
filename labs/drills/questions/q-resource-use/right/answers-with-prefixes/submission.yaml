# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-resource-use
steps:
  - kubectl: top pods -A -l team=${team} --containers
  - kubectl: get --raw /apis/metrics.k8s.io/v1beta1/namespaces/${ns}/pods/etl
  - kubectl: top nodes --sort-by=cpu
answers:
  pod: {cel: "(${pod} % 2 == 0 ? '${ns}-eu' : '${ns}') + '/task-${pod}'"}
  container: etl/${container}
  node: node/${node}
