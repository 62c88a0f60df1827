apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: old-verbs
steps:
  - kubectl: create configmap menu --from-literal=tea=green --from-literal=milk=soy
  - kubectl: create deployment web --image=shop/web --replicas=2
  - kubectl: expose deployment web --port=80
  - wait: 20s
  - {task: second, fault: {id: outage, powerOff: node/worker1}}
  - wait: 4s
equivalent:
  - {mutants: [deployment/web.image, value.fast, first/exists, program.api-create, step-1.labels.example.com/a], because: Any will do.}
