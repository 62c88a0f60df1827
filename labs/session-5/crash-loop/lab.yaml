# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: crash-loop, number: "5.5"}
title: {en: CrashLoopBackOff without a crash, ko: 오류 없는 CrashLoopBackOff}
minutes: 20
picture: application
cluster:
  preset: basic
  nodes: {count: 1}
  images:
    parcels/tracker:
      logs: ["loading the routes (about 200Mi, 20 seconds)"]
      needs: [{variables: [DB_HOST], error: "fatal: DB_HOST is not set"}]
      serves: [{port: 8080, opensAfter: 20s, paths: {/healthz: {body: tracking}}}]
      uses: {memory: 200Mi}
variants:
  cause: {choice: [memory, probe, variable]}
tasks:
  - id: coffee
    deletes: [pod/newsletter]
    checks:
      - id: restarted
        points: 2
        sometime: task
        has:
          of: pod/newsletter
          fields:
            spec: {restartPolicy: Always}
            status: {containerStatuses: [{restartCount: {$atLeast: 10}, lastState: {terminated: {exitCode: 0}}}]}
      - id: exit-code
        points: 2
        after: [restarted]
        answer: {form: {type: number}, equals: "0", penalty: 1, freeTries: 1}
      - id: sent
        points: 3
        after: [restarted]
        # The twelfth newsletter is sent 12 seconds after the half hour is over.
        answer: {form: {type: number}, oneOf: "[11, 12]", penalty: 2, freeTries: 2}
      - id: longest-pause
        points: 3
        after: [restarted]
        answer: {form: {type: number, unit: seconds}, equals: "300", tolerance: 2, penalty: 2, freeTries: 2}
  - id: once
    deletes: [pod/newsletter]
    checks:
      - id: completed
        points: 5
        all:
          - has: {of: pod/newsletter, fields: {spec: {restartPolicy: Always}}, count: 0}
          - has: {of: cronjobs, fields: {spec: {suspend: false}}, count: 0}
          - pods: {of: pods, are: Succeeded, count: {atLeast: 1}}
          - pods: {of: pods, are: Pending, count: 0}
          - logs: {of: pods --field-selector status.phase!=Failed, output: {matches: "(?i)sent.*customers", excludes: "customers\nsent"}}
  - id: your-turn
    setup:
      - apply: setup/tracker.yaml
      - only: {cause: [memory, probe]}
        patch:
          kind: Deployment
          namespace: parcels
          name: tracker
          patch: {spec: {template: {spec: {containers: [{name: tracker, env: [{name: DB_HOST, value: db.parcels}]}]}}}}
      - only: {cause: variable}
        patch:
          kind: Deployment
          namespace: parcels
          name: tracker
          patch: {spec: {template: {spec: {containers: [{name: tracker, env: [{name: DATABASE_HOST, value: db.parcels}]}]}}}}
      - only: {cause: memory}
        patch:
          kind: Deployment
          namespace: parcels
          name: tracker
          patch: {spec: {template: {spec: {containers: [{name: tracker, resources: {limits: {memory: 128Mi}}}]}}}}
      - only: {cause: probe}
        patch:
          kind: Deployment
          namespace: parcels
          name: tracker
          patch: {spec: {template: {spec: {containers: [{name: tracker, livenessProbe: {initialDelaySeconds: 0}}]}}}}
      - scale: {kind: Deployment, namespace: parcels, name: tracker, replicas: 1}
      - wait: 40s
    checks:
      - id: answers
        points: 0
        of: deployment/tracker -n parcels
        all:
          - runs: {image: parcels/tracker, container: {command: null, args: null}}
          - exec: {in: deployment/tracker -n parcels, command: "wget -qO- http://localhost:8080/healthz"}
      - id: guarded
        points: 10
        after: [answers]
        of: deployment/tracker -n parcels
        all:
          - {when: [replacePods, leak], pods: {are: Restarted}}
          - {when: [replacePods, hang], eventually: 11m, pods: {are: Restarted}}
          # A start that hangs.
          - when:
              - kubectl: >-
                  -n parcels patch deployment tracker --type=json
                  -p '[{"op": "add", "path": "/spec/template/spec/containers/0/command", "value": ["sleep", "infinity"]}]'
            eventually: 11m
            pods: {are: Restarted, container: {command: [sleep, infinity]}, count: {atLeast: 1}}
          - {when: [replacePods], always: 11m, pods: {are: Restarted, count: 0}}
