apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: old-counts}
title: Old counts
minutes: 5
cluster: {preset: basic, nodes: {count: 1}}
variants: {map: {choice: [red, green, blue]}}
submission:
  allow: [kubectl, wait]
  earlier: [{kubectl: 'create configmap ${map}'}]
tasks:
  - id: first
    checks:
      - {id: earlier-steps, points: 1, resource: {of: 'configmap/${map}'}}
      - {id: within-bounds, points: 1, count: {of: pods, is: 3, atLeast: 1, atMost: 5}}
      - {id: above-bound, points: 1, count: {of: pods, is: 3, atMost: 2}}
      - {id: below-bound, points: 1, count: {of: pods, is: 3, atLeast: 4}}
      - {id: empty-range, points: 1, count: {of: pods, atLeast: 4, atMost: 2}}
      - {id: other-owner, points: 1, available: {of: deployment/web, atLeast: 2}}
      - {id: no-owner, points: 1, available: {of: deployment/web, atLeast: 3}}
      - {id: alias, points: 1, some: {app: deployments -l app=web}, available: {of: '${app}', atLeast: 2}}
      - {id: service, points: 1, available: {of: service/web, atLeast: 3}}
