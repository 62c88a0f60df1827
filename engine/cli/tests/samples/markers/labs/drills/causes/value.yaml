# @cause-comment@
apiVersion: labkit.dev/v1
kind: Cause
title: Another value
topic: etcd
level: 1
break: [{etcdctl: put a c}]
repair: [{etcdctl: put a b}, {etcdctl: put x @cause-repair@}]
right: {other: [{etcdctl: put a b}, {etcdctl: put x @cause-right@}]}
wrong: {none: [{etcdctl: put x @cause-wrong@}]}
explanation: The value has changed.
find: [etcdctl get a]
