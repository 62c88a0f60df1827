apiVersion: labkit.dev/v1alpha1
kind: Cause
title: {en: The gate is locked, ko: 문이 열리지 않는다}
topic: gate
level: 1
uses: [gate]
explanation: Nobody gets in.
hints: [Read the key gate.]
find: [etcdctl get gate]
break: [{etcdctl: put gate locked}]
repair: [{etcdctl: put gate open}]
