apiVersion: labkit.dev/v1
kind: Submission
lab: open
steps: [{kubectl: "create configmap c --from-literal=k=@solution-step@ --from-literal=taste=sweet"}]
answers: {word: "@solution-constant-answer@"}
