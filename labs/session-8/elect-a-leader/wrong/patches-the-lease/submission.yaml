# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Takes the Lease with a patch that has no resourceVersion, so both replicas can win.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: api.update({ ...lease, spec
          with: api.patch(lease, { spec
expect: {fails: [take-over/race, fence/before-write]}
