apiVersion: labkit.dev/v1
kind: Submission
lab: open
steps: [{kubectl: "create configmap c --from-literal=k=@solution-step@"}]
answers: {word: "@solution-constant-answer@"}
