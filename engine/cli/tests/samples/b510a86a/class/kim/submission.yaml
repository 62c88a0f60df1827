apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: two-replicas
steps:
- task: deploy
  at: 6.562s
  request:
    method: POST
    path: /apis/apps/v1/namespaces/default/deployments?fieldManager=kubectl-create&fieldValidation=Strict
    body:
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: web
        labels:
          app: web
      spec:
        replicas: 2
        selector:
          matchLabels:
            app: web
        template:
          metadata:
            labels:
              app: web
          spec:
            containers:
            - name: nginx
              image: nginx
- task: deploy
  at: 6.643s
  fastForward: 10s
answers:
  who-made-them: controller-manager
played:
  student: kim
  labVersion: bf510b463cfd66e0
  chance: 3715645097
  winners:
    etcd, term 2: etcd1
  tasks:
  - id: deploy
    lasted: 16.713s
    done: true
