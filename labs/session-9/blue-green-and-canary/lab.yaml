# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: blue-green-and-canary, number: "9.4"}
title: {en: Blue-green and canary releases, ko: 블루-그린 배포와 카나리 배포}
minutes: 20
picture: application
objectives:
  - en: You can test a new version beside the old one, and switch all requests to it in one step.
    ko: 새 버전을 이전 버전 옆에서 시험하고, 모든 요청을 한 번에 새 버전으로 전환할 수 있습니다.
  - en: You can send a share of the requests to a canary, and explain what determines that share.
    ko: 요청의 일부를 카나리로 보내고, 그 비율이 어떻게 정해지는지 설명할 수 있습니다.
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
    title: {en: Test the new version in private, ko: 새 버전을 따로 시험하기}
    hints:
      - afterFailed: runs
        en: "In a copy of blue.yaml, replace each blue with green, and 1.0 with 2.0. A Deployment's selector cannot be changed, so delete the Deployment to correct it."
        ko: "blue.yaml의 사본에서 blue를 모두 green으로, 1.0을 2.0으로 바꾸세요. Deployment의 셀렉터는 바꿀 수 없으므로 고치려면 Deployment를 삭제하세요."
      - afterFailed: preview
        en: "`kubectl expose deployment` copies the Deployment's selector, and `--name` names the Service. The Service menu must still select only the blue pods."
        ko: "`kubectl expose deployment`는 Deployment의 셀렉터를 복사하고, `--name`은 Service의 이름을 정합니다. Service menu는 여전히 블루 Pod만 선택해야 합니다."
    checks:
      - id: runs
        title: {en: "menu-green runs three pods of version 2.0, with app=menu and track=green", ko: "menu-green이 app=menu, track=green 레이블이 붙은 버전 2.0의 Pod 세 개를 실행한다"}
        points: 2
        runs: {of: deployment/menu-green, image: "cafe/menu:2.0", pods: 3, fields: {metadata: {labels: {app: menu, track: green}}}}
      - id: preview
        title: {en: "preview serves version 2.0, and menu still serves 1.0", ko: "preview는 버전 2.0으로, menu는 여전히 1.0으로 응답한다"}
        points: 2
        after: [runs]
        all:
          - reach: {from: pod/client, to: "http://preview", body: {contains: menu 2.0}}
          - reach: {from: pod/client, to: "http://menu", body: {contains: menu 1.0}}
  - id: switch
    title: {en: Switch all requests, ko: 모든 요청 전환하기}
    hints:
      - afterFailed: switched
        en: "`kubectl set selector` replaces the whole selector. With app=menu alone, it matches the pods of both versions."
        ko: "`kubectl set selector`는 셀렉터 전체를 바꿉니다. app=menu만 쓰면 두 버전의 Pod가 모두 선택됩니다."
      - afterFailed: standby
        en: "The blue pods are your way back. `kubectl apply -f blue.yaml` restores them."
        ko: "블루 Pod가 있어야 되돌릴 수 있습니다. `kubectl apply -f blue.yaml`로 복구하세요."
    checks:
      - id: switched
        points: 3
        reach: {from: pod/client, to: "http://menu", body: {contains: menu 2.0}}
      - id: standby
        points: 1
        after: [switched]
        runs: {of: deployment/menu-blue, image: "cafe/menu:1.0"}
  - id: canary
    title: {en: Send a quarter to a canary, ko: 4분의 1을 카나리로 보내기}
    hints:
      - afterFailed: runs
        en: "Copy blue.yaml again. Change the name, the label track, the image and the number of replicas."
        ko: "blue.yaml을 다시 복사해서 이름, track 레이블, 이미지, 레플리카 수를 바꾸세요."
      - afterFailed: quarter
        en: "Select only the label that the green pods and the canary share. The blue pods have it, too, so scale their Deployment to zero first."
        ko: "그린 Pod와 카나리에 공통인 레이블만 선택하세요. 블루 Pod에도 그 레이블이 있으니 먼저 블루의 Deployment를 0개로 줄이세요."
      - afterFailed: stable
        en: "5 percent is one request in 20, and each pod gets the same share. One of the pods is the canary."
        ko: "5퍼센트는 요청 20개 가운데 하나이고, Pod마다 받는 비율은 같습니다. 그중 Pod 하나는 카나리입니다."
    checks:
      - id: runs
        points: 1
        runs: {of: deployment/menu-canary, image: "cafe/menu:3.0", pods: 1}
      - id: quarter
        title: {en: "The Service menu has three pods of version 2.0 and the canary, and no others", ko: Service menu 뒤에 버전 2.0의 Pod 세 개와 카나리만 있다}
        points: 3
        after: [runs]
        of: service/menu
        all:
          - pods: {are: Ready, image: "cafe/menu:3.0", count: 1}
          - pods: {are: Ready, image: "cafe/menu:2.0", count: 3}
          - pods: {are: Ready, count: 4}
          - reach: {from: pod/client, to: "http://menu"}
      - id: stable
        title: {en: You know how many pods a share of 5 percent takes, ko: 5퍼센트에 필요한 Pod 수를 안다}
        points: 1
        answer: {form: {type: number}, equals: "19"}
  - id: your-turn
    title: {en: "Your turn: a canary without requests", ko: "직접 해 보기: 요청을 받지 못하는 카나리"}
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
    hints:
      - afterFailed: serves
        en: "A pod gets requests if it has all labels of the Service's selector, and is ready. Compare `kubectl get service orders -n counter -o wide` with `kubectl get pods -n counter --show-labels`."
        ko: "Pod는 Service의 셀렉터에 있는 레이블을 모두 가지고 있고 준비된 상태여야 요청을 받습니다. `kubectl get service orders -n counter -o wide`와 `kubectl get pods -n counter --show-labels`를 비교하세요."
      - untilPassed: serves
        en: "Correct a label or a probe in the Deployment's template, not in the pod. If the pod is not ready, compare its events with its log."
        ko: "레이블이나 프로브는 Pod가 아니라 Deployment의 템플릿에서 고치세요. Pod가 준비되지 않았다면 이벤트와 로그를 비교하세요."
      - afterFailed: share
        en: "Each of five pods gets 20 percent. Scale both Deployments."
        ko: "Pod가 다섯 개이면 하나가 20퍼센트를 받습니다. 두 Deployment를 모두 스케일하세요."
    explanation:
      en: "A canary without requests reports no errors, and proves nothing. Before you trust one, look for its address among the Service's ready endpoints."
      ko: "요청을 받지 않는 카나리는 오류도 내지 않으므로 아무것도 증명하지 못합니다. 카나리를 믿기 전에 Service의 준비된 엔드포인트에 그 주소가 있는지 확인하세요."
    checks:
      - id: serves
        title: {en: "The Service orders reaches both versions, also after the canary's pods are replaced", ko: 카나리의 Pod를 교체해도 Service orders가 두 버전 모두에 연결된다}
        points: 4
        of: service/orders -n counter
        all:
          - reach: {from: pod/client, to: "http://orders.counter"}
          - pods: {are: Ready, image: "cafe/orders:1.0", count: {atLeast: 1}}
          - pods: {are: Ready, image: "cafe/orders:2.0", count: {atLeast: 1}}
          - when: [{replacePods: deployment/orders-canary -n counter}]
            pods: {are: Ready, image: "cafe/orders:2.0", ownedBy: deployment/orders-canary -n counter, count: {atLeast: 1}}
      - id: share
        title: {en: "Five pods serve, and version 2.0 gets ${share} percent of the requests", ko: "Pod 다섯 개가 응답하고, 버전 2.0이 요청의 ${share}퍼센트를 받는다"}
        points: 3
        after: [serves]
        all:
          - runs: {of: deployment/orders-canary -n counter, image: "cafe/orders:2.0"}
          - runs: {of: deployment/orders-stable -n counter, image: "cafe/orders:1.0"}
          - pods: {of: service/orders -n counter, are: Ready, count: 5}
          - cel: canary.spec.replicas * 20 == ${share} && canary.spec.replicas + stable.spec.replicas == 5
            objects: {canary: deployment/orders-canary -n counter, stable: deployment/orders-stable -n counter}
