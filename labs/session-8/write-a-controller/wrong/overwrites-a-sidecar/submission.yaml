# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Gives every container the Website's image.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: copy.spec.template.spec.containers[0].image = site.spec.image;
          with: for (const container of copy.spec.template.spec.containers) container.image = site.spec.image;
expect: {fails: [update/follows]}
