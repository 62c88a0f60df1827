apiVersion: labkit.dev/v1
kind: Submission
lab: open
steps: [{kubectl: "create configmap @wrong-step@"}]
expect: {fails: [work/there, work/word, work/@hidden-id@]}
