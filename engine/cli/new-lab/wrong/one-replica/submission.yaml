@@SCHEMA:submission@@
apiVersion: labkit.dev/v1
kind: Submission
lab: @@NAME@@
steps:
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              containers: [{name: nginx, image: nginx}]
answers: {who-made-them: controller-manager}
expect: {fails: [deploy/two-run]}
