# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Remembers that a Database had the policy Retain, and misses a later change to Delete.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: |
            const FINALIZER = "shop.example/instance";
          with: |
            const FINALIZER = "shop.example/instance";
            const retained = new Set();
        - replace: |
            const tags = { uid };
          with: |
            const tags = { uid };
            if (database.spec.deletionPolicy === "Retain") retained.add(uid);
        - replace: |
            if (database.spec.deletionPolicy !== "Retain") {
          with: |
            if (!retained.has(uid)) {
expect: {fails: [retain/switched]}
