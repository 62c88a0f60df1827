# yaml-language-server: $schema=../../../../schemas/lab.schema.json
#
# The healthy portal, which the files in causes/ break. It uses plain HTTP, because the ingress controller has no TLS.
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: drills}
title: {en: The student portal shows errors, ko: 오류가 나는 학생 포털}
minutes: 15
picture: application
objectives:
  - en: You can follow a request through a load balancer, an Ingress and a Service, and find where it stops or takes a wrong turn.
    ko: 로드 밸런서, Ingress, Service를 거치는 요청을 따라가며 어디에서 멈추거나 잘못 전달되는지 찾을 수 있습니다.
variants:
  release: {integer: [2, 99]}
  room: {integer: [101, 499]}
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
  network: {loadBalancers: true}
  ingressController: {}
  images:
    portal/home:
      programs: [home]
      logs: [serving /srv/www on port 8080]
      files: {/srv/www/index.html: "Welcome to the portal.\n"}
      serves:
        - port: 8080
          paths:
            /healthz: {body: ok}
            # Like a single-page application, it answers every path, so a wrong route still has the status 200.
            "*":
              script: |
                page=$(cat /srv/www/index.html 2>&1 && cat /srv/www/notice.txt 2>&1) || { echo home: $page; exit 1; }
                echo home: $page
    portal/courses:
      programs: [courses]
      logs: [listening on port 8080]
      serves: [{port: 8080, paths: {/healthz: {body: ok}, "*": {script: 'echo "courses: the page $0"'}}}]
    portal/grades:
      programs: [grades]
      logs: [listening on port 8080]
      serves: [{port: 8080, paths: {/healthz: {body: ok}, "*": {script: 'echo "grades: the page $0"'}}}]
    portal/preview:
      programs: [preview]
      serves: [{port: 8080, paths: {"*": {body: "preview: sample data, not for students\n"}}}]
    monitoring/status-page:
      programs: [status-page]
      serves: [{port: 8080, paths: {"*": {body: "status: this node is up\n"}}}]
    portal/browser:
      entrypoint: [sleep, infinity]
      programs: [browser]
      files:
        /usr/local/bin/visit: |
          #!/bin/sh
          [ $# -gt 0 ] || set -- / /courses/101 /grades/current
          for path; do
            reply=$(curl -sS --connect-timeout 3 -m 20 -w ' %{http_code}' "http://portal.example.com$path" 2>&1) || { echo "$path" $(echo "$reply" | grep curl:); continue; }
            echo "$path" "$${reply##* }" $(echo "$${reply% *}" | sed 's/<[^>]*>//g' | tr -d '\r' | grep . | head -n 1 | sed 's/^[0-9]* //')
          done
submission:
  allow: [kubectl, request, create, apply, replace, patch, delete, scale, exec, node, etcdctl, fault, heal, stop, start, wait, fastForward]
  continues: [any]
hidesFaults: true
setup:
  - kubectl: label namespace ingress-nginx network=edge
  - create:
      manifest:
        - {apiVersion: v1, kind: Namespace, metadata: {name: portal}}
        - {apiVersion: v1, kind: ConfigMap, metadata: {name: notice, namespace: portal}, data: {notice.txt: "Today's exam is in room ${room}."}}
        - apiVersion: v1
          kind: Service
          metadata: {name: home, namespace: portal}
          spec: {selector: {app: home}, ports: &ports [{name: http, port: 80, targetPort: 8080}]}
        - {apiVersion: v1, kind: Service, metadata: {name: courses, namespace: portal}, spec: {selector: {app: courses}, ports: *ports}}
        - {apiVersion: v1, kind: Service, metadata: {name: grades, namespace: portal}, spec: {selector: {app: grades}, ports: *ports}}
        - apiVersion: networking.k8s.io/v1
          kind: NetworkPolicy
          metadata: {name: grades, namespace: portal}
          spec:
            podSelector: {matchLabels: {app: grades}}
            ingress: [{from: [{namespaceSelector: {matchLabels: {network: edge}}}], ports: [{port: 8080}]}]
        # The causes patch the paths by their position. causes/ingress-namespace.yaml repeats this manifest.
        - apiVersion: networking.k8s.io/v1
          kind: Ingress
          metadata: {name: portal, namespace: portal}
          spec:
            ingressClassName: nginx
            rules:
              - host: portal.example.com
                http:
                  paths:
                    - {path: /, pathType: Prefix, backend: {service: {name: home, port: {name: http}}}}
                    - {path: /courses, pathType: Prefix, backend: {service: {name: courses, port: {name: http}}}}
                    - {path: /grades, pathType: Prefix, backend: {service: {name: grades, port: {name: http}}}}
        # With a rolling update, the old pods would keep serving after a cause has broken the template.
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: home, namespace: portal, labels: {app: home}}
          spec:
            strategy: {type: Recreate}
            selector: {matchLabels: {app: home}}
            template:
              metadata: {labels: {app: home}}
              spec:
                terminationGracePeriodSeconds: 1
                containers:
                  - name: home
                    image: portal/home:5.${release}
                    readinessProbe: &probe {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 1, periodSeconds: 5}
                    volumeMounts: [{name: notice, mountPath: /srv/www/notice.txt, subPath: notice.txt}]
                volumes: [{name: notice, configMap: {name: notice}}]
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: courses, namespace: portal, labels: {app: courses}}
          spec:
            strategy: {type: Recreate}
            selector: {matchLabels: {app: courses}}
            template:
              metadata: {labels: {app: courses}}
              spec:
                terminationGracePeriodSeconds: 1
                containers: [{name: courses, image: "portal/courses:5.${release}", readinessProbe: *probe}]
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: grades, namespace: portal, labels: {app: grades}}
          spec:
            strategy: {type: Recreate}
            selector: {matchLabels: {app: grades}}
            template:
              metadata: {labels: {app: grades}}
              spec:
                terminationGracePeriodSeconds: 1
                containers: [{name: grades, image: "portal/grades:5.${release}", readinessProbe: *probe}]
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: student, labels: {app: student}}
          spec:
            selector: {matchLabels: {app: student}}
            template:
              metadata: {labels: {app: student}}
              spec:
                terminationGracePeriodSeconds: 1
                # This stands for the public DNS record of the load balancer.
                hostAliases: [{ip: 192.0.2.1, hostnames: [portal.example.com]}]
                containers: [{name: student, image: "portal/browser:1.0"}]
  - kubectl: wait deployments --all -n portal --for=condition=Available --timeout=60s
tasks:
  - id: repair
    title: {en: Bring every page back, ko: 모든 페이지 살리기}
    setup:
      - wait: 15s
    checks:
      - id: pages
        title: {en: Each page comes from the right service, ko: 페이지마다 올바른 서비스가 응답한다}
        points: 5
        eventually: 60s
        exec:
          in: &student {labelSelector: app=student}
          # Prints the paths that fail.
          command: visit 2>&1 | grep -v -e '^/ 200 home:' -e '^/courses/101 200 courses:' -e '^/grades/current 200 grades:' | cut -d ' ' -f 1 | xargs
          output: {equals: ""}
        says:
          - {when: "output != ''", en: "The student does not get the right page for: ${output}", ko: "학생이 올바른 페이지를 받지 못하는 경로: ${output}"}
          - {en: The student has no running pod., ko: 실행 중인 student Pod가 없습니다.}
        hint:
          en: Visit the pages. Does one fail, or all? Who wrote the answer, if there is one? The ingress controller's log shows where it sent each request.
          ko: 페이지를 열어 보세요. 하나만 실패하나요, 전부 실패하나요? 응답이 있다면 누가 보낸 것인가요? 요청이 어디로 전달되었는지는 인그레스 컨트롤러의 로그에 나옵니다.
      - id: release
        title: {en: "Last night's release is kept: 5.${release}", ko: "어젯밤 릴리스가 그대로다: 5.${release}"}
        points: 0
        after: [pages]
        cel:
          cel: >-
            ['home', 'courses', 'grades'].all(name, deployments.exists(d, d.metadata.name == name
            && d.spec.template.spec.containers.exists(c, c.image == 'portal/' + name + ':5.${release}')))
          objects: &deployments {deployments: {kind: Deployment, namespace: portal}}
        says:
          - en: "The Deployments in portal have these images: ${deployments.map(d, d.spec.template.spec.containers[0].image)}."
            ko: "portal에 있는 Deployment의 이미지: ${deployments.map(d, d.spec.template.spec.containers[0].image)}"
        hint:
          en: An old manifest also removes changes that were right. Restore the release, and change only what is broken.
          ko: 예전 매니페스트를 적용하면 정상적인 변경까지 사라집니다. 릴리스를 복구하고, 고장 난 부분만 바꾸세요.
      - id: ready
        title: {en: All pods pass their readiness probe and are ready, ko: 모든 Pod가 readiness 프로브를 통과하고 준비되어 있다}
        points: 2
        after: [release]
        eventually: 60s
        cel:
          cel: >-
            deployments.all(d, d.status.observedGeneration == d.metadata.generation
            && d.status.readyReplicas == d.spec.replicas && d.status.updatedReplicas == d.spec.replicas
            && d.spec.template.spec.containers.exists(c, c.readinessProbe.httpGet.path == '/healthz'))
          objects: *deployments
        says:
          - when: deployments.exists(d, d.spec.template.spec.containers.all(c, c.?readinessProbe.?httpGet.?path.orValue('') != '/healthz'))
            en: A Deployment in portal has no readiness probe on /healthz.
            ko: portal에 /healthz를 호출하는 readiness 프로브가 없는 Deployment가 있습니다.
          - en: A Deployment in portal has not finished its rollout, or has a pod that is not ready.
            ko: portal에 롤아웃이 끝나지 않았거나 Pod가 준비되지 않은 Deployment가 있습니다.
        hint:
          en: Readiness keeps requests away from broken pods. Find out why a pod is not ready, instead of sending requests to it anyway.
          ko: 준비 상태는 고장 난 Pod로 요청이 가지 않게 합니다. 준비되지 않은 Pod에 억지로 요청을 보내지 말고 그 이유를 찾으세요.
      - id: notice
        title: {en: "The home page shows today's notice: room ${room}", ko: "첫 페이지에 오늘의 공지가 나온다: room ${room}"}
        points: 1
        after: [pages]
        exec: {in: *student, command: visit /, output: {contains: "Welcome to the portal. Today's exam is in room ${room}."}}
        says:
          - {en: 'The student gets "${output}".', ko: '학생이 받는 응답: "${output}"'}
        hint:
          en: The notice was changed on purpose. The key `notice.txt` must say "Today's exam is in room ${room}.", and a pod reads it only when it starts.
          ko: 공지는 의도한 변경입니다. `notice.txt` 키의 값은 "Today's exam is in room ${room}."이어야 하고, Pod는 시작할 때만 이 값을 읽습니다.
      - id: paths
        title: {en: The other pages of each service work, ko: 각 서비스의 다른 페이지도 열린다}
        points: 2
        after: [pages]
        exec:
          in: *student
          command: visit /help /courses /courses/205/notes /grades /grades/current/205 | cut -d ' ' -f 3 | xargs
          output: {equals: "home: courses: courses: grades: grades:"}
        says:
          - en: One of /help, /courses, /courses/205/notes, /grades and /grades/current/205 does not come from the right service.
            ko: /help, /courses, /courses/205/notes, /grades, /grades/current/205 중에 올바른 서비스가 응답하지 않는 경로가 있습니다.
        hint:
          en: A rule for a single page leaves all others broken. Pass these paths to `visit`, and compare the answers with the runbook.
          ko: 페이지 하나만을 위한 규칙으로는 나머지 페이지가 고쳐지지 않습니다. 이 경로들을 `visit`에 넘겨 보고 응답을 런북과 비교하세요.
      - id: one-ingress
        title: {en: Only the Ingress portal serves the host, ko: 호스트를 Ingress portal만 처리한다}
        points: 1
        after: [pages]
        cel:
          cel: >-
            ingresses.filter(i, i.spec.?rules.orValue([]).exists(r, r.?host.orValue('') == 'portal.example.com'))
            .map(i, i.metadata.namespace + '/' + i.metadata.name) == ['portal/portal']
          objects: {ingresses: {kind: Ingress, allNamespaces: true}}
        says:
          - en: Another Ingress has rules for portal.example.com, or the Ingress portal in the namespace portal has none.
            ko: 다른 Ingress에 portal.example.com의 규칙이 있거나, portal 네임스페이스의 Ingress portal에 그 규칙이 없습니다.
        hint:
          en: If several Ingresses name one host, the next change to any of them can break the portal. List the Ingresses of all namespaces.
          ko: 여러 Ingress가 같은 호스트를 쓰면 그중 하나만 바뀌어도 포털이 고장 날 수 있습니다. 모든 네임스페이스의 Ingress를 확인하세요.
      - id: public
        title: {en: The load balancer accepts every client, ko: 로드 밸런서가 모든 클라이언트를 받는다}
        points: 1
        after: [pages]
        cel:
          cel: "edge.spec.?loadBalancerSourceRanges.orValue(['0.0.0.0/0']).exists(range, range == '0.0.0.0/0')"
          objects: {edge: {kind: Service, namespace: ingress-nginx, name: ingress-nginx-controller}}
        says:
          - {en: "This student can reach the portal, but students in other networks cannot.", ko: 이 학생은 포털에 접속할 수 있지만 다른 네트워크의 학생은 접속할 수 없습니다.}
        hint:
          en: Students connect from anywhere, so no list of their addresses is complete.
          ko: 학생은 어디에서든 접속하므로 주소를 목록으로 다 적을 수 없습니다.
      - id: isolated
        title: {en: Other pods cannot reach the grades directly, ko: 다른 Pod가 grades에 직접 접속할 수 없다}
        points: 2
        after: [pages]
        eventually: 10s   # kube-proxy refuses the connection until it has seen a new pod.
        reach: {from: *student, to: "http://grades.portal", blocked: true}
        says:
          - {en: "Nothing blocks the student's connection to http://grades.portal.", ko: "학생이 http://grades.portal에 접속하는 것을 막는 정책이 없습니다."}
        hint:
          en: Without a policy that admits only the ingress controller, every pod in the cluster can read the grades.
          ko: 인그레스 컨트롤러만 허용하는 정책이 없으면 클러스터의 모든 Pod가 grades의 데이터를 읽을 수 있습니다.
      - id: student
        title: {en: The student is unchanged, ko: student를 바꾸지 않았다}
        points: 0
        after: [pages]
        unchanged: {of: [{kind: Deployment, name: student, fields: [spec.template.spec]}]}
        hint:
          en: You cannot change the computers of real students. Undo your change, and repair the cluster instead.
          ko: 실제 학생의 컴퓨터는 바꿀 수 없습니다. 변경을 되돌리고 클러스터를 고치세요.
      - id: lasts
        title: {en: New pods serve the pages and the next notice, ko: 새 Pod도 페이지와 다음 공지를 제공한다}
        points: 2
        after: [ready, student]
        trial:
          does:
            en: We changed the notice, and deleted the pods of the portal and the ingress controller.
            ko: 공지를 바꾸고 포털과 인그레스 컨트롤러의 Pod를 삭제했습니다.
          steps:
            - patch: {kind: ConfigMap, namespace: portal, name: notice, patch: {data: {notice.txt: The library is closed.}}}
            - delete: {kind: Pod, namespace: portal, all: true}
            - delete: {kind: Pod, namespace: ingress-nginx, all: true}
            - wait: 3s
          checks:
            - id: pages
              title: {en: The pages are back with the new notice, ko: 새 공지와 함께 페이지가 다시 열린다}
              eventually: 90s
              exec: {in: *student, command: visit, output: {matches: '(?s)200 home: .*The library is closed.*200 courses: .*200 grades: '}}
        hint:
          en: The portal depends on the pods that run now, or on something that you made by hand. Delete a pod, and find out why its replacement does not serve.
          ko: 포털이 지금 실행 중인 Pod나 손으로 만든 것에 의존하고 있습니다. Pod를 삭제해 보고, 새 Pod가 요청을 처리하지 못하는 이유를 찾으세요.
