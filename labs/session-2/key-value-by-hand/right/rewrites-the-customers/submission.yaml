# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: key-value-by-hand
# Removes key1 again, and tests the prefix with a key of its own. Later deletes all customers, and writes the latest values of those that stay.
steps:
  - etcdctl: put key1 value1
  - etcdctl: del key1
  - etcdctl: put /config/shopping test
  - etcdctl: get --prefix /config/shop --keys-only
  - etcdctl: del --prefix /config/shop/
  - {task: your-turn, etcdctl: del --prefix /customers/}
  - etcdctl: put /customers/${customer}3 gold
  - etcdctl: put /customers/${customer}3/points ${newPoints}0
  - etcdctl: put /customers/${customer}7 silver
  - etcdctl: put /customers/${customer}7/points ${points}0
answers: {deleted: 5}
