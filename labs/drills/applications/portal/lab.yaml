# yaml-language-server: $schema=../../../../schemas/lab.schema.json
#
# The healthy portal, which the files in causes/ break. It uses plain HTTP, because the ingress controller has no TLS.
apiVersion: labkit.dev/v1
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
  preset: standard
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
  continues: [any]
hidesFaults: true
setup:
  - kubectl: label namespace ingress-nginx network=edge
  - create: {file: portal.yaml}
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
        all:
          - exec: {in: deployment/student, command: visit /, output: {contains: "200 home:"}}
          - exec: {in: deployment/student, command: visit /courses/101, output: {contains: "200 courses:"}}
          - exec: {in: deployment/student, command: visit /grades/current, output: {contains: "200 grades:"}}
        hint:
          en: Visit the pages. Does one fail, or all? Who wrote the answer, if there is one? The ingress controller's log shows where it sent each request.
          ko: 페이지를 열어 보세요. 하나만 실패하나요, 전부 실패하나요? 응답이 있다면 누가 보낸 것인가요? 요청이 어디로 전달되었는지는 인그레스 컨트롤러의 로그에 나옵니다.
      - id: release
        title: {en: "Last night's release is kept: 5.${release}", ko: "어젯밤 릴리스가 그대로다: 5.${release}"}
        points: 0
        after: [pages]
        all:
          - of: deployment/home -n portal
            has: {fields: {spec: {template: {spec: {containers: [{image: "portal/home:5.${release}"}]}}}}}
          - of: deployment/courses -n portal
            has: {fields: {spec: {template: {spec: {containers: [{image: "portal/courses:5.${release}"}]}}}}}
          - of: deployment/grades -n portal
            has: {fields: {spec: {template: {spec: {containers: [{image: "portal/grades:5.${release}"}]}}}}}
        hint:
          en: An old manifest also removes changes that were right. Restore the release, and change only what is broken.
          ko: 예전 매니페스트를 적용하면 정상적인 변경까지 사라집니다. 릴리스를 복구하고, 고장 난 부분만 바꾸세요.
      - id: ready
        title: {en: All pods pass their readiness probe and are ready, ko: 모든 Pod가 readiness 프로브를 통과하고 준비되어 있다}
        points: 2
        after: [release]
        runs: {of: deployments -n portal, container: {readinessProbe: {httpGet: {path: /healthz}}}}
        hint:
          en: Readiness keeps requests away from broken pods. Find out why a pod is not ready, instead of sending requests to it anyway.
          ko: 준비 상태는 고장 난 Pod로 요청이 가지 않게 합니다. 준비되지 않은 Pod에 억지로 요청을 보내지 말고 그 이유를 찾으세요.
      - id: notice
        title: {en: "The home page shows today's notice: room ${room}", ko: "첫 페이지에 오늘의 공지가 나온다: room ${room}"}
        points: 1
        after: [pages]
        exec: {in: deployment/student, command: visit /, output: {contains: "Welcome to the portal. Today's exam is in room ${room}."}}
        hint:
          en: The notice was changed on purpose. The key `notice.txt` must say "Today's exam is in room ${room}.", and a pod reads it only when it starts.
          ko: 공지는 의도한 변경입니다. `notice.txt` 키의 값은 "Today's exam is in room ${room}."이어야 하고, Pod는 시작할 때만 이 값을 읽습니다.
      - id: paths
        title: {en: The other pages of each service work, ko: 각 서비스의 다른 페이지도 열린다}
        points: 2
        after: [pages]
        exec:
          in: deployment/student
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
        all:
          - has: {of: ingress/portal -n portal, fields: &host {spec: {rules: [{host: portal.example.com}]}}}
          - has: {of: ingresses -A, fields: *host, count: 1}
            says: [{en: Another Ingress has rules for portal.example.com., ko: 다른 Ingress에 portal.example.com의 규칙이 있습니다.}]
        hint:
          en: If several Ingresses name one host, the next change to any of them can break the portal. List the Ingresses of all namespaces.
          ko: 여러 Ingress가 같은 호스트를 쓰면 그중 하나만 바뀌어도 포털이 고장 날 수 있습니다. 모든 네임스페이스의 Ingress를 확인하세요.
      - id: public
        title: {en: The load balancer accepts every client, ko: 로드 밸런서가 모든 클라이언트를 받는다}
        points: 1
        after: [pages]
        has:
          of: service/ingress-nginx-controller -n ingress-nginx
          fields: {spec: {loadBalancerSourceRanges: {$oneOf: [null, [0.0.0.0/0]]}}}
        hint:
          en: Students connect from anywhere, so no list of their addresses is complete.
          ko: 학생은 어디에서든 접속하므로 주소를 목록으로 다 적을 수 없습니다.
      - id: isolated
        title: {en: Other pods cannot reach the grades directly, ko: 다른 Pod가 grades에 직접 접속할 수 없다}
        points: 2
        after: [pages]
        reach: {from: deployment/student, to: "http://grades.portal", blocked: true}
        hint:
          en: Without a policy that admits only the ingress controller, every pod in the cluster can read the grades.
          ko: 인그레스 컨트롤러만 허용하는 정책이 없으면 클러스터의 모든 Pod가 grades의 데이터를 읽을 수 있습니다.
      - id: lasts
        title: {en: New pods serve the pages and the next notice, ko: 새 Pod도 페이지와 다음 공지를 제공한다}
        points: 2
        after: [ready]
        when:
          - patch: {kind: ConfigMap, namespace: portal, name: notice, patch: {data: {notice.txt: The library is closed.}}}
          - replacePods: pods -n portal
          - replacePods: pods -n ingress-nginx
        exec:
          in: deployment/student
          command: visit
          output: {matches: '(?s)200 home: .*The library is closed.*200 courses: .*200 grades: '}
        hint:
          en: The portal depends on the pods that run now, or on something that you made by hand. Delete a pod, and find out why its replacement does not serve.
          ko: 포털이 지금 실행 중인 Pod나 손으로 만든 것에 의존하고 있습니다. Pod를 삭제해 보고, 새 Pod가 요청을 처리하지 못하는 이유를 찾으세요.
