# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: key-value-by-hand
# Believes that the folder can be deleted like a key.
steps:
  - etcdctl: put key1 value1
  - etcdctl: del /config/shop
answers: {deleted: 5}
expect: {fails: [close-the-shop/closed, your-turn/others]}
