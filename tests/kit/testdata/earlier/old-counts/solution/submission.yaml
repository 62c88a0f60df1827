apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: old-counts
steps:
  - kubectl: create deployment web --image=nginx
  - kubectl: expose deployment web --port=80
  - kubectl: create job canary --image=nginx
  - kubectl: run bare --image=nginx --labels=app=web
  - wait: 20s
  - kubectl: label pods -l job-name=canary app=web
observed: {anything: 1}
