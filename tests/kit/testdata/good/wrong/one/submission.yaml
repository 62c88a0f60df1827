apiVersion: labkit.dev/v1
kind: Submission
lab: good
steps: [{wait: 5s}]
answers: {leader: "${faults.crash.name}"}
expect: {fails: [one/named]}
