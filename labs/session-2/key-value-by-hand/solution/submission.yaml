# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: key-value-by-hand
steps:
  - etcdctl: put key1 value1
  - etcdctl: get --prefix /config/shop --keys-only
  - etcdctl: del --prefix /config/shop/
  - {task: your-turn, etcdctl: "put /customers/${customer}3 gold"}
  - {only: {mistake: [range, tail]}, etcdctl: "put /customers/${customer}7 silver"}
  - {only: {mistake: tail}, etcdctl: "put /customers/${customer}7/points ${points}0"}
  - etcdctl: del /customers/${customer} /customers/${customer}0
answers: {deleted: 5}
