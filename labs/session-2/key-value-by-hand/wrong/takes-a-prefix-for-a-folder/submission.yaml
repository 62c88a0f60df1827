# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: key-value-by-hand
# Believes that /config/shop is a folder, and does not check the remaining keys.
steps:
  - etcdctl: put key1 value1
  - etcdctl: del --prefix /config/shop
answers: {deleted: 3}
expect: {fails: [close-the-shop/left, close-the-shop/deleted, your-turn/others]}
