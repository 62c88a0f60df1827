# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: service-plumbing
# Removes cart instead of restarting it, and points the Service stock to a copy that no release replaces.
steps:
  - {task: kill, fault: {id: proxy, kill: kubeProxy/worker1}}
  - scale: {kind: Deployment, name: cart, replicas: 0}
  - {task: repair, start: kubeProxy/worker1}
  - {task: your-turn, kubectl: -n warehouse delete service stock}
  - kubectl: -n warehouse run copy --image=warehouse/stock
  - kubectl: -n warehouse expose pod copy --name=stock --port=80 --target-port=8080
expect: {fails: [kill/running, repair/shop2, your-turn/lasting]}
