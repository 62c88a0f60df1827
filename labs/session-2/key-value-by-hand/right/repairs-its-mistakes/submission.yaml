# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: key-value-by-hand
# Runs the colleague's command, and later deletes too much again. Both mistakes are repaired.
steps:
  - etcdctl: del --prefix /config/shop
  - etcdctl: put /config/shop-admin/users 12
  - etcdctl: put /config/shop-admin/theme light
  - etcdctl: put key1 value1
  - {task: your-turn, etcdctl: "del --prefix /customers/${customer}"}
  - etcdctl: put /customers/${customer}3/points 75
  - etcdctl: put /customers/${customer}3/points ${newPoints}0
  - etcdctl: put /customers/${customer}3 gold
  - etcdctl: put /customers/${customer}7 silver
  - etcdctl: put /customers/${customer}7/points ${points}0
answers: {deleted: 5 keys}
