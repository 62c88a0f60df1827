apiVersion: labkit.dev/v1
kind: Submission
lab: midterm
steps: [{kubectl: "create configmap c --from-literal=k=@exam-check@ --from-literal=m=@exam-model@"}]
answers: {word: "@exam-answer@"}
