apiVersion: labkit.dev/v1
kind: Submission
lab: midterm
steps: [{ etcdctl: put a 1 }, { etcdctl: put b 1 }, { etcdctl: put c 1 }, { task: more, etcdctl: put z 1 }]
