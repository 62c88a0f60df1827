# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: blue-green-and-canary, number: "9.4"}
title: {en: Blue-green and canary releases, ko: 블루-그린 배포와 카나리 배포}
minutes: 20
picture: application
cluster:
  preset: standard
  nodes: {count: 1}
  images:
    cafe/menu: {pull: {fails: notFound}}
    cafe/menu:1.0: {serves: [{port: 8080, paths: {/: {body: "menu 1.0\n"}}}]}
    cafe/menu:2.0: {serves: [{port: 8080, paths: {/: {body: "menu 2.0\n"}}}]}
    cafe/menu:3.0: {serves: [{port: 8080, paths: {/: {body: "menu 3.0\n"}}}]}
    cafe/orders: {pull: {fails: notFound}}
    cafe/orders:1.0:
      logs: ["listening on port 8080, health check at /healthz"]
      serves: [{port: 8080, paths: {/: {body: "orders 1.0\n"}, /healthz: {body: ok}}}]
    cafe/orders:2.0:
      logs: ["listening on port 8080, health check at /healthz"]
      serves: [{port: 8080, paths: {/: {body: "orders 2.0\n"}, /healthz: {body: ok}}}]
variants:
  cause: {choice: [selector, label, probe]}
  share: {choice: [20, 40, 60]}
setup:
  - apply: {file: menu.yaml}
  - kubectl: run client --image=curlimages/curl -- sleep infinity
  - kubectl: rollout status deployment menu-blue
tasks:
  - id: green
    checks:
      - id: runs
        points: 2
        runs: {of: deployment/menu-green, image: "cafe/menu:2.0", pods: 3, fields: {metadata: {labels: {app: menu, track: green}}}}
      - id: preview
        points: 2
        after: [runs]
        all:
          - reach: {from: pod/client, to: "http://preview", body: {contains: menu 2.0}}
          - reach: {from: pod/client, to: "http://menu", body: {contains: menu 1.0}}
  - id: switch
    checks:
      - id: switched
        points: 3
        reach: {from: pod/client, to: "http://menu", body: {contains: menu 2.0}}
      - id: standby
        points: 1
        after: [switched]
        runs: {of: deployment/menu-blue, image: "cafe/menu:1.0"}
  - id: canary
    checks:
      - id: runs
        points: 1
        runs: {of: deployment/menu-canary, image: "cafe/menu:3.0", pods: 1}
      - id: quarter
        points: 3
        after: [runs]
        of: service/menu
        all:
          - pods: {are: Ready, image: "cafe/menu:3.0", count: 1}
          - pods: {are: Ready, image: "cafe/menu:2.0", count: 3}
          - pods: {are: Ready, count: 4}
          - reach: {from: pod/client, to: "http://menu"}
      - id: stable
        points: 1
        answer: {form: {type: number}, equals: "19"}
  - id: your-turn
    setup:
      - apply: {file: orders.yaml}
      # The annotation would show the manifests without the mistake.
      - kubectl: annotate -n counter service/orders deployment/orders-canary kubectl.kubernetes.io/last-applied-configuration-
      - {only: {cause: selector}, kubectl: "set selector service orders -n counter app=orders,track=stable"}
      - only: {cause: label}
        patch: {kind: Deployment, name: orders-canary, namespace: counter, patch: {spec: {template: {metadata: {labels: {app: order}}}}}}
      - only: {cause: probe}
        patch:
          kind: Deployment
          name: orders-canary
          namespace: counter
          patch: {spec: {template: {spec: {containers: [{name: orders, readinessProbe: {httpGet: {path: /health}}}]}}}}
      - kubectl: scale deployment orders-canary -n counter --replicas=1
      - wait: 5s
    checks:
      - id: serves
        points: 4
        of: service/orders -n counter
        all:
          - reach: {from: pod/client, to: "http://orders.counter"}
          - pods: {are: Ready, image: "cafe/orders:1.0", count: {atLeast: 1}}
          - pods: {are: Ready, image: "cafe/orders:2.0", count: {atLeast: 1}}
          - when: [{replacePods: deployment/orders-canary -n counter}]
            pods: {are: Ready, image: "cafe/orders:2.0", ownedBy: deployment/orders-canary -n counter, count: {atLeast: 1}}
      - id: share
        points: 3
        after: [serves]
        all:
          - runs: {of: deployment/orders-canary -n counter, image: "cafe/orders:2.0"}
          - runs: {of: deployment/orders-stable -n counter, image: "cafe/orders:1.0"}
          - pods: {of: service/orders -n counter, are: Ready, count: 5}
          - cel: canary.spec.replicas * 20 == ${share} && canary.spec.replicas + stable.spec.replicas == 5
            objects: {canary: deployment/orders-canary -n counter, stable: deployment/orders-stable -n counter}
