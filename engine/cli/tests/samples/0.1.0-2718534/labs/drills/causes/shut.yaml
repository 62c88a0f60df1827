apiVersion: labkit.dev/v1alpha1
kind: Cause
title: {en: The door is shut, ko: 문이 열리지 않는다}
topic: door
level: 1
uses: [door]
explanation: Nobody gets in.
hints: [Read the key door.]
find: [etcdctl get door]
break: [{etcdctl: put door shut}]
repair: [{etcdctl: put door open}]
