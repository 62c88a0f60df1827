# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: apply-twice
# Releases the cart with the strategy Recreate.
steps:
  - task: your-turn
    patch: {kind: Deployment, name: cart, patch: {spec: {strategy: {type: Recreate, rollingUpdate: null}}}}
  - kubectl: set image deployment/cart cart=nginx:1.28
  - wait: 5s
expect: {fails: [remove/scaled, hand-over/copy, your-turn/serving, your-turn/applied]}
