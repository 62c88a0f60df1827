# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Counts CPUs in fractions, whose rounding errors refuse a pod that fits exactly.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: Math.round(quantity(text) * 1000)
          with: quantity(text)
expect: {fails: [fit/fits]}
