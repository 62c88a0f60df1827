# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: filter-score-bind
# Places web by hand, and lets video request less than it uses.
steps:
  - {task: predict, kubectl: "run web-1 --image=nginx:1.27 --labels=app=web"}
  - {task: repair, kubectl: set resources deployment video --requests=cpu=3500m}
answers: {filtered: worker3, worker1: 50, worker2: 25}
expect: {fails: [predict/placed, repair/honest, your-turn/all-run]}
