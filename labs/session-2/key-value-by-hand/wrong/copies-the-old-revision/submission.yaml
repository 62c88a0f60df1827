# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: key-value-by-hand
# Copies the old revision, and overlooks the write that came after the mistake.
steps:
  - etcdctl: put key1 value1
  - etcdctl: get --prefix /config/shop --keys-only
  - etcdctl: del --prefix /config/shop/
  - {task: your-turn, etcdctl: del --prefix /customers/}
  - etcdctl: put /customers/${customer}3 gold
  - etcdctl: put /customers/${customer}3/points 75
  - etcdctl: put /customers/${customer}7 silver
  - etcdctl: put /customers/${customer}7/points ${points}0
answers: {deleted: 5}
expect: {fails: [your-turn/latest]}
