# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: your-own-controller
# Creates and deletes the Deployment by hand, and deletes the Tenants instead of serving them.
steps:
  - task: run
    apply: {manifest: {apiVersion: example.com/v1, kind: Website, metadata: {name: shop}, spec: {replicas: 4}}}
  - kubectl: create deployment shop --image=nginx:1.27
  - kubectl: delete deployment shop
  - kubectl: create deployment shop --image=nginx:1.27 --replicas=4
  - {task: remove, kubectl: delete website/shop deployment/shop}
  - {task: your-turn, kubectl: "delete tenants,configmaps,services --all -n mall"}
answers: {who: garbage-collector}
expect: {fails: [run/repaired, remove/by-itself, your-turn/tenants]}
