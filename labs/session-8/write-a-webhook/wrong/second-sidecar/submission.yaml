# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Adds the sidecar without looking for one.
# The copy of a pod gets a second container named shipper, and is invalid.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: |
            const patch = [];
            if (!containers(pod).some((container) => container.name === SHIPPER.name)) {
              patch.push({ op: "add", path: "/spec/containers/-", value: SHIPPER });
            }
          with: |
            const patch = [{ op: "add", path: "/spec/containers/-", value: SHIPPER }];
expect: {fails: [sidecar/injected]}
