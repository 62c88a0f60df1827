apiVersion: labkit.dev/v1
kind: Submission
lab: open
steps: [{kubectl: "create configmap c --from-literal=k=@right-step@ --from-literal=taste=sweet"}]
answers: {word: "@solution-constant-answer@"}
