# @practice-exam-comment@
apiVersion: labkit.dev/v1
kind: DrillExam
drills: 1
minutes: 5
passPercent: 50
domains: [{title: All, weight: 1, topics: [etcd], questions: [q-key]}]
