apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: shop}
title: Start the shop
minutes: 5
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 1}
  images:
    shop/web:
      logs: [listening on port 8080]
      needs: [{variables: [DB_HOST], error: DB_HOST is not set}]
      serves: [{port: 8080, paths: {/healthz: {body: ok}, /: {script: echo "Hello from $HOSTNAME"}}}]
      uses: {memory: 64Mi, cpuPerRequest: 20ms}
    shop/migrate:
      exits: {after: 5s, code: 1}
submission: {allow: [create]}
tasks:
  - id: start
    title: Start it
    checks:
      - id: ready
        title: The pod is ready
        points: 5
        eventually: 60s
        resource: {of: {kind: Pod, name: web}, object: {status: {containerStatuses: [{ready: true, restartCount: 0}]}}}
