apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: old-verbs}
title: Old verbs
minutes: 5
cluster: {preset: basic, nodes: {count: 1}}
variants: {replicas: {choice: [2]}}
submission: {allow: [kubectl, wait, stop, fault]}
tasks:
  - id: first
    needs: [{resource: {of: namespace/default}, hint: Reset the lab.}]
    checks:
      - {id: exists, points: 1, resource: {of: configmap/menu, absent: false}}
      - {id: missing, points: 1, resource: {of: configmap/prices}}
      - {id: absent, points: 1, resource: {absent: true, of: {kind: ConfigMap, name: prices}}}
      - {id: present, points: 1, resource: {of: configmap/menu, absent: true}}
      - {id: fields, points: 1, resource: {object: {data: {tea: green, coffee: null}}, of: configmap/menu}}
      - {id: partly, points: 3, partial: true, resource: {of: configmap/menu, object: {data: {tea: green, milk: soy, cake: any}}}}
      - {id: unknown-field, points: 1, resource: {of: configmap/menu, object: {spec: {tea: green}}}}
      - {id: unknown-field-absent, points: 1, resource: {of: configmap/menu, object: {spec: null}}}
      - id: alias
        points: 2
        partial: true
        some: {app: deployments}
        resource: {of: '${app}', object: {spec: {replicas: 2, paused: yes}}}
      - {id: exactly, points: 1, count: {of: pods -l app=web, is: '${replicas}'}}
      - {id: none, points: 1, count: {of: jobs, is: 0}}
      - {id: too-many, points: 1, count: {of: pods, atMost: 1, atLeast: 1}}
      - {id: stand-ins, points: 1, available: {of: deployment/web, atLeast: 2}}
      - {id: too-few, points: 1, available: {of: deployment/web, atLeast: 3}}
      - {id: service, points: 1, available: {of: service/web}}
      - {id: parts, points: 1, all: [{count: {of: pods, atLeast: 1}}, {resource: {of: service/web}}]}
      - id: no-time-to-settle
        points: 1
        trial:
          does: We scaled it.
          steps: [{kubectl: scale deployment web --replicas=3}]
          checks: [{id: ready, atRest: false, available: {of: deployment/web, atLeast: 3}}]
      - id: no-time-for-a-condition
        points: 1
        trial:
          does: We ran a pod.
          steps: [{kubectl: run late --image=nginx}]
          checks: [{id: ready, atRest: false, condition: {of: pod/late, type: Ready}}]
  - id: second
    checks:
      - {id: reported-ready, points: 1, atRest: false, available: {of: deployment/web}}
      - {id: at-once, points: 1, always: 5s, count: {of: pods --field-selector=status.phase=Running, is: 2}}
