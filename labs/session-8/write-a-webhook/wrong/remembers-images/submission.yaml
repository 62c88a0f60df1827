# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Keeps the images of each pod in memory, and takes an unknown pod for an old one.
# After a downtime, the first update of each pod goes unchecked.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: |
            const SHIPPER = { name: "shipper", image: "registry.example/shipper:1" };
          with: |
            const SHIPPER = { name: "shipper", image: "registry.example/shipper:1" };
            const admitted = new Map();
        - replace: |
            const old = request.oldObject ? images(request.oldObject) : [];
          with: |
            const key = `${request.namespace}/${pod.metadata.name}`;
            const old = request.operation === "CREATE" ? [] : (admitted.get(key) ?? images(pod));
        - replace: if (request.operation !== "CREATE"
          with: |
            admitted.set(key, images(pod));
            if (request.operation !== "CREATE"
expect: {fails: [old-pods/tolerated]}
