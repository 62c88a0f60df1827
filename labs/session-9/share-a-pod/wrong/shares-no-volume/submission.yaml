# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: share-a-pod
# Each helper writes or reads only its own files.
steps:
  - task: init
    apply:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: menu}
        spec: {initContainers: [{name: render, image: cafe/render}], containers: [{name: web, image: nginx}]}
  - {task: scratch, kubectl: exec menu -c web -- nginx -s stop}
  - task: sidecar
    apply:
      manifest:
        apiVersion: batch/v1
        kind: Job
        metadata: {name: payroll}
        spec:
          template:
            spec:
              restartPolicy: Never
              initContainers: [{name: shipper, image: cafe/shipper, restartPolicy: Always}]
              containers: [{name: main, image: cafe/payroll}]
  - task: your-turn
    patch: {kind: Deployment, name: till, patch: {spec: {template: {spec: {initContainers: [{name: prices, image: cafe/prices}]}}}}}
answers: {runs: 2}
expect: {fails: [init/served, scratch/runs, sidecar/shipped, your-turn/opens]}
