# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-containers
answers: {node: "${node}", batch: {cel: "${batch} + 211"}, tag: "1.${minor}"}
expect: {fails: [question/batch]}
