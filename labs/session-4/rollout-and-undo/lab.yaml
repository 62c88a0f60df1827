# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: rollout-and-undo, number: "4.4"}
title: {en: "Undo a stuck rolling update", ko: 롤링 업데이트와 롤백}
minutes: 25
picture: application
cluster:
  preset: basic
  images:
    "nginx:1.72": {pull: {fails: notFound}}
    "api:v1": {logs: ["listening on :8080, health check at /healthz"], serves: [{port: 8080, paths: {/healthz: {code: 200}}}]}
    "api:v2": {logs: ["listening on :8080, health check at /readyz"], serves: [{port: 8080, paths: {/readyz: {code: 200}}}]}
    "api:v3": {logs: ["listening on :9090, health check at /healthz"], serves: [{port: 9090, paths: {/healthz: {code: 200}}}]}
    "api:v4":
      needs: [{variables: [TLS_MODE=strict], error: this version requires the variable TLS_MODE=strict}]
      serves: [{port: 8080, paths: {/healthz: {code: 200}}}]
variants:
  # Each release of the api image needs another change to the pod template.
  release: {choice: [v2, v3, v4]}
setup:
  - apply: setup/web.yaml
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 4"
        objects: {web: deployment/web}
      atMost: 60s
tasks:
  - id: stuck
    checks:
      - id: typo
        points: 1
        has: {of: deployment/web, fields: {spec: {template: {spec: {containers: [{image: "nginx:1.72"}]}}}}}
      - id: deadline
        points: 3
        after: [typo]
        condition: {of: deployment/web, type: Progressing, status: "False", reason: ProgressDeadlineExceeded}
      - id: available
        points: 2
        after: [deadline]
        throughout: task
        pods: {of: deployment/web, are: Ready, count: {atLeast: 3}}
  - id: undo
    checks:
      - id: mistyped
        points: 0
        sometime: task
        has:
          of: replicasets -l app=web
          fields: {spec: {template: {spec: {containers: [{image: "nginx:1.72"}]}}}}
          count: {atLeast: 1}
      - id: serving
        points: 2
        after: [mistyped]
        answer: {form: {type: number}, equals: "3", penalty: 1}
      - id: back
        points: 3
        after: [mistyped]
        runs: {of: deployment/web, image: "nginx:1.26", pods: {atLeast: 4}}
      - id: available
        points: 2
        after: [back]
        throughout: task
        pods: {of: deployment/web, are: Ready, count: {atLeast: 3}}
      - id: kept
        points: 2
        after: [available]
        answer:
          form: {type: number}
          # The second value is for a student who has replaced further pods.
          oneOf:
            cel: >-
              [3, pods.filter(p, timestamp(p.metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp) < duration('5s')).size()]
            objects: {pods: pods -l app=web, web: deployment/web}
          measuredWhen: "pods.all(p, p.spec.containers[0].image == 'nginx:1.26')"
          penalty: 1
  - id: your-turn
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: store}}}
      - apply: setup/api.yaml
      - wait:
          until:
            cel: "pods.filter(p, p.status.phase == 'Running').size() >= 4"
            objects: {pods: pods -n store}
          atMost: 6m
      - wait: 6s
      - kubectl: set image deployment api -n store api=api:${release}
      - wait: 2s
    checks:
      - id: updated
        points: 6
        all:
          - runs:
              of: deployment/api -n store
              pods: {atLeast: 4}
              image: api:${release}
              container:
                readinessProbe: {httpGet: {$not: null}}
                resources: {requests: {cpu: {$atLeast: 1500m}}}
          - pods: {of: pods -n store, image: "api:v1", count: 0}
      - id: no-outage
        points: 4
        after: [updated]
        throughout: task
        # Not by owner, because the pods keep serving while their Deployment is orphaned and created again.
        pods: {of: pods -l app=api -n store, image: api, are: Ready, count: {atLeast: 3}}
