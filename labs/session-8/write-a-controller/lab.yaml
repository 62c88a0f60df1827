# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: write-a-controller, number: "8.1"}
title: {en: Write a controller, ko: 컨트롤러 작성하기}
minutes: 60
picture: application
objectives:
  - en: You can write a controller that creates, updates and owns objects, and reports a status.
    ko: 오브젝트를 만들고, 갱신하고, 소유하고, status를 보고하는 컨트롤러를 작성할 수 있습니다.
  - en: You can make a controller survive a crash, a lost reply and a stale cache.
    ko: 크래시, 응답 유실, 뒤처진 캐시를 견디는 컨트롤러를 만들 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {flags: {controllers: garbage-collector-controller, leader-elect: "false"}}
  programs:
    websites:
      role: controller
      for: Website
      owns: [Deployment, Secret]
      skeleton: websites.js
      command: {file: websites.py, run: [kopf, run, --standalone, --all-namespaces, websites.py]}
inputs:
  namespace: {word: [4, 9]}
  # Some names and images nearly equal shop and its nginx:1.27.
  name: {choice: [blog, sho, shop-2]}
  image: {choice: ["mirror.example:5000/nginx:1.27", nginx, "nginx:1.27-alpine", "nginx:1.26"]}
  replicas: {choice: [3, 0, 12, 1]}
setup:
  - apply: {file: website-crd.yaml}
  - &shop
    create: {manifest: {apiVersion: example.com/v1, kind: Website, metadata: {name: shop}, spec: {replicas: 2, image: "nginx:1.27"}}}
tasks:
  - id: create
    title: {en: Create, ko: 만들기}
    hints:
      - untilPassed: works
        en: "Run `labkit logs` to see your program's errors. Each call of `api` needs `await`. If an error says AlreadyExists, look before you create."
        ko: "`labkit logs`로 프로그램의 오류를 확인하세요. `api`를 호출할 때마다 `await`가 필요합니다. 오류가 AlreadyExists라면 만들기 전에 먼저 있는지 확인하세요."
      - afterFailed: survives
        en: "Run `labkit trial`, and find the call of reconcile after the fault. Which objects existed then, and what did your program conclude from them?"
        ko: "`labkit trial`을 실행하고 장애 직후의 reconcile 호출을 찾으세요. 그때 어떤 오브젝트가 있었고, 프로그램은 그것을 보고 어떻게 판단했나요?"
      - afterFailed: survives
        en: "A call can end after any write, and a crash erases all variables. So one object says nothing about the other: look for each one separately. If you catch an error, nothing calls you again."
        ko: "호출은 어느 쓰기 뒤에서든 끊길 수 있고, 크래시가 나면 변수도 모두 사라집니다. 한 오브젝트만 보고 다른 오브젝트가 있는지 알 수 없으니 하나씩 따로 확인하세요. 오류를 catch하고 넘어가면 다시 호출되지 않습니다."
      - afterFailed: survives
        en: "Get the Secret with `let [secret] = await api.list(\"Secret\", { namespace: key.namespace, labels: { website: key.name } })`, and create it if there is none. Then, outside that `if`, get the Deployment, and create it if there is none."
        ko: "`let [secret] = await api.list(\"Secret\", { namespace: key.namespace, labels: { website: key.name } })`로 Secret을 찾고, 없으면 만드세요. 그다음 그 `if` 바깥에서 Deployment를 찾고, 없으면 만드세요."
    checks:
      - id: works
        title: {en: Each Website gets a Secret and a Deployment, ko: Website마다 Secret과 Deployment가 생긴다}
        points: 2
        trial:
          program: websites
          does:
            en: The Website shop existed when your program started. We added ${name}, and another shop in the namespace ${namespace}.
            ko: 프로그램이 시작할 때 Website shop이 이미 있었습니다. 여기에 ${name} Website를 추가하고, ${namespace} 네임스페이스에도 shop을 만들었습니다.
          setup:
            - *shop
            - create: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: "${namespace}"}}}
          steps:
            - create: {manifest: {apiVersion: example.com/v1, kind: Website, metadata: {name: "${name}"}, spec: {replicas: 1, image: "httpd:2.4"}}}
            - create:
                namespace: ${namespace}
                manifest: {apiVersion: example.com/v1, kind: Website, metadata: {name: shop}, spec: {replicas: "${replicas}", image: "${image}"}}
          checks:
            - id: secret
              title: &one-each {en: Each Website has exactly one Secret, ko: Website마다 Secret이 정확히 하나 있다}
              eventually: 2m
              all:
                - has: &shop-secret {of: secrets -l website=shop, count: 1}
                - has: {of: "secrets -l website=${name}", count: 1}
                - has: {of: "secrets -n ${namespace} -l website=shop", count: 1}
            - &deployment
              id: deployment
              title: {en: Each Website has the Deployment that it specifies, ko: Website마다 spec에 맞는 Deployment가 있다}
              after: [secret]
              eventually: 2m
              cel: >-
                sites.all(w, deployments.exists(d, d.metadata.namespace == w.metadata.namespace && d.metadata.name == w.metadata.name
                && d.spec.replicas == w.spec.replicas && d.spec.template.spec.containers[0].image == w.spec.image))
              objects: &objects
                sites: Website -A
                deployments: deployments -A -l team!=other
                secrets: secrets -A -l team!=other
              says:
                - en: >-
                    The Website ${sites.filter(w, !deployments.exists(d, d.metadata.namespace == w.metadata.namespace
                    && d.metadata.name == w.metadata.name)).map(w, w.metadata.namespace + '/' + w.metadata.name)[0]}
                    has no Deployment.
                  ko: >-
                    Website ${sites.filter(w, !deployments.exists(d, d.metadata.namespace == w.metadata.namespace
                    && d.metadata.name == w.metadata.name)).map(w, w.metadata.namespace + '/' + w.metadata.name)[0]}의
                    Deployment가 없습니다.
                - en: >-
                    The Deployment ${deployments.filter(d, sites.exists(w, d.metadata.namespace == w.metadata.namespace
                    && d.metadata.name == w.metadata.name
                    && d.spec.replicas != w.spec.replicas)).map(d, d.metadata.name + ' has replicas: ' + string(d.spec.replicas)
                    + ', but its Website specifies ' + string(sites.filter(w, d.metadata.namespace == w.metadata.namespace
                    && d.metadata.name == w.metadata.name)[0].spec.replicas))[0]}.
                  ko: >-
                    Deployment ${deployments.filter(d, sites.exists(w, d.metadata.namespace == w.metadata.namespace
                    && d.metadata.name == w.metadata.name
                    && d.spec.replicas != w.spec.replicas)).map(d, d.metadata.name + '의 replicas(' + string(d.spec.replicas)
                    + ')가 Website에 적힌 수(' + string(sites.filter(w, d.metadata.namespace == w.metadata.namespace
                    && d.metadata.name == w.metadata.name)[0].spec.replicas))[0]})와 다릅니다.
                - en: >-
                    The Deployment ${deployments.filter(d, sites.exists(w, d.metadata.namespace == w.metadata.namespace
                    && d.metadata.name == w.metadata.name
                    && d.spec.template.spec.containers[0].image != w.spec.image))[0].metadata.name} does not have the image of its Website.
                  ko: >-
                    Deployment ${deployments.filter(d, sites.exists(w, d.metadata.namespace == w.metadata.namespace
                    && d.metadata.name == w.metadata.name
                    && d.spec.template.spec.containers[0].image != w.spec.image))[0].metadata.name}의 이미지가 Website에 적힌 것과 다릅니다.
            - &connected
              id: connected
              title: {en: Each Deployment uses the Secret of its Website, ko: Deployment마다 자기 Website의 Secret을 쓴다}
              after: [deployment]
              eventually: 2m
              cel: >-
                deployments.all(w, secrets.filter(s, s.metadata.namespace == w.metadata.namespace
                && s.metadata.?labels.?website.orValue('') == w.metadata.name).exists(s,
                w.spec.template.spec.containers[0].?envFrom.orValue([]).exists(e, e.?secretRef.?name.orValue('') == s.metadata.name)))
              objects: *objects
              says:
                - en: >-
                    The envFrom of the Deployment
                    ${deployments.filter(w, !secrets.filter(s, s.metadata.namespace == w.metadata.namespace
                    && s.metadata.?labels.?website.orValue('') == w.metadata.name).exists(s,
                    w.spec.template.spec.containers[0].?envFrom.orValue([]).exists(e, e.?secretRef.?name.orValue('') == s.metadata.name)))[0].metadata.name}
                    does not name the Secret that its Website has now.
                  ko: >-
                    Deployment ${deployments.filter(w, !secrets.filter(s, s.metadata.namespace == w.metadata.namespace
                    && s.metadata.?labels.?website.orValue('') == w.metadata.name).exists(s,
                    w.spec.template.spec.containers[0].?envFrom.orValue([]).exists(e, e.?secretRef.?name.orValue('') == s.metadata.name)))[0].metadata.name}의
                    envFrom이 지금 있는 Website의 Secret을 가리키지 않습니다.
            - id: passwords
              title: {en: Each Website has its own password, ko: Website마다 비밀번호가 다르다}
              after: [connected]
              cel: "secrets.all(s, s.?data.?password.orValue('') != '' && secrets.filter(t, t.?data.?password.orValue('') == s.data.password).size() == 1)"
              objects: *objects
              says:
                - when: "secrets.exists(s, s.?data.?password.orValue('') == '')"
                  en: A Secret has no value under the key password.
                  ko: password 키에 값이 없는 Secret이 있습니다.
                - {en: Two Secrets have the same password., ko: 두 Secret의 비밀번호가 같습니다.}
            # Times and counters begin alike, and differ in a few characters of their base64. One similar pair can be chance.
            - title: {en: The passwords are random, ko: 비밀번호가 무작위이다}
              after: [passwords]
              cel: >-
                [secrets.map(s, s.data.password)].all(list, list.map(a, size(a)).distinct().size() == size(list)
                || list.exists(a, list.exists(b, a != b && size(a) == size(b) && (size(a) < 12 || !b.startsWith(a.substring(0, 8))
                || a.split('').transformList(i, c, c != b.charAt(i), c).size() > 4))))
              objects: *objects
              says:
                - en: The passwords differ in only a few characters, so one gives the others away. The time or a counter is not random.
                  ko: 비밀번호들이 몇 글자만 달라서 하나를 알면 나머지도 짐작할 수 있습니다. 시각이나 카운터는 무작위가 아닙니다.
            - &kept
              title: {en: No password changes, ko: 비밀번호가 바뀌지 않는다}
              changed: {of: secrets -A, how: updated, field: data.password, is: 0}
              says:
                - {en: Your program has overwritten the password in an existing Secret., ko: 프로그램이 이미 있는 Secret의 비밀번호를 덮어썼습니다.}
      - id: survives
        title: {en: It survives a fault at any write, ko: 어느 쓰기에서 장애가 나도 견딘다}
        points: 4
        after: [works]
        trial:
          program: websites
          does: {en: We created the Website shop., ko: Website shop을 만들었습니다.}
          # Nothing is deleted here, and each run is cheaper without the garbage collector.
          setup: &without-collector [{stop: controllerManager}]
          steps: [*shop]
          faults: [crash, lostReply, serverError]
          checks:
            - &secret {id: secret, title: *one-each, eventually: 2m, has: *shop-secret}
            - *deployment
            - *connected
            - *kept
            - &once
              title: {en: The Secret is created only once, ko: Secret은 한 번만 만들어진다}
              changed: {of: secrets -A, how: created, atMost: 1}
              says: &again
                - en: Your program has created a second Secret for a Website that already had one.
                  ko: 프로그램이 이미 Secret이 있는 Website에 Secret을 또 만들었습니다.
  - id: update
    title: {en: Update, ko: 갱신하기}
    hints:
      - afterFailed: follows
        en: "Change a copy of the existing Deployment instead of building a new one. A list in a patch replaces the whole list. Either field can change alone, and 0 is a valid number of replicas."
        ko: "Deployment를 새로 구성하지 말고 지금 있는 것의 사본을 고치세요. 패치에 넣은 목록은 기존 목록을 통째로 바꿉니다. 두 필드는 따로 바뀔 수 있고, 레플리카 수는 0일 수도 있습니다."
      - afterFailed: quiet
        en: "Compare `kubectl get deployment shop -o yaml` with the result of newDeployment. Can these two ever be equal?"
        ko: "`kubectl get deployment shop -o yaml`의 출력을 newDeployment의 결과와 비교해 보세요. 이 둘이 같아질 수 있을까요?"
      - afterFailed: quiet
        en: "The API server adds defaults, and `!=` is always true for two separate objects. Set your fields in a copy of the Deployment, and update only if `!equal(copy, deployment)`."
        ko: "API 서버는 기본값을 채워 넣고, 별개의 두 오브젝트를 `!=`로 비교하면 항상 참입니다. Deployment의 사본에 필드를 설정하고 `!equal(copy, deployment)`일 때만 갱신하세요."
      - afterFailed: stale
        en: "Run `labkit trial`. If the cache was late, it did not yet have an object that your program had just created. What did your program do then?"
        ko: "`labkit trial`을 실행하세요. 캐시가 늦었다면 프로그램이 방금 만든 오브젝트가 아직 캐시에 없었습니다. 그때 프로그램은 무엇을 했나요?"
      - afterFailed: stale
        en: "A late cache never gives you two Deployments. Who refuses the second one, and why does that not happen for the Secret?"
        ko: "캐시가 늦어도 Deployment가 두 개 생기지는 않습니다. 두 번째 Deployment는 누가 거부하나요? Secret은 왜 거부되지 않을까요?"
      - afterFailed: stale
        en: "In newSecret, replace generateName with a fixed name, such as `name: site.metadata.name`. A second create then fails with AlreadyExists. Do not catch that error or Conflict, so that you are called again."
        ko: "newSecret에서 generateName 대신 `name: site.metadata.name`처럼 고정된 이름을 쓰세요. 그러면 두 번째 create는 AlreadyExists로 실패합니다. 다시 호출되도록 이 오류와 Conflict는 catch하지 마세요."
    checks:
      - id: follows
        title: {en: The Deployment follows its Website, ko: Deployment가 Website의 변경을 따라간다}
        points: 2
        trial:
          program: websites
          does:
            en: We created the Websites shop and blog, and tried to add fields and a sidecar to their Deployments. Then we changed the image of shop, and scaled blog to 0.
            ko: Website shop과 blog를 만들고 각 Deployment에 필드와 사이드카를 추가하는 요청을 보냈습니다. 그다음 shop의 이미지를 바꾸고 blog의 레플리카를 0으로 줄였습니다.
          mayFail: true
          steps:
            - *shop
            - &blog
              create: {manifest: {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}, spec: {replicas: 1, image: "httpd:2.4"}}}
            - &ready
              wait: {until: {cel: "deployments.size() >= sites.size() && secrets.size() >= sites.size()", objects: *objects}, atMost: 2m}
            - patch: {kind: Deployment, name: shop, patch: {metadata: {annotations: {team: sales}, labels: {tier: gold}}, spec: {minReadySeconds: 5}}}
            - patch: {kind: Deployment, name: blog, patch: {spec: {template: {metadata: {annotations: {team: press}}}}}}
            - kubectl: set env deployment/shop TZ=UTC
            - kubectl: >-
                patch deployment shop --type=json
                -p '[{"op": "add", "path": "/spec/template/spec/containers/0/envFrom/-", "value": {"configMapRef": {"name": "theme"}}},
                {"op": "add", "path": "/spec/template/spec/containers/-", "value": {"name": "metrics", "image": "nginx-exporter:1.4"}}]'
            - wait: 2s
            - patch: {kind: Website, name: shop, type: merge, patch: {spec: {image: "nginx:1.28"}}}
            - patch: {kind: Website, name: blog, type: merge, patch: {spec: {replicas: 0}}}
          checks:
            - &two-secrets
              id: secret
              title: *one-each
              eventually: 2m
              all: [has: *shop-secret, has: &blog-secret {of: secrets -l website=blog, count: 1}]
            - *deployment
            - *connected
            - *kept
            - title: {en: The fields of others remain, ko: 다른 사람이 쓴 필드가 남아 있다}
              after: [connected]
              all:
                - has: {of: deployment/blog, fields: {spec: {template: {metadata: {annotations: {team: press}}}}}}
                  says: &annotation-lost
                    - en: Your program has removed the annotation team, which somebody else had added to a Deployment or its pod template.
                      ko: 다른 사람이 Deployment나 그 Pod 템플릿에 단 team 어노테이션을 프로그램이 지웠습니다.
                - has: {of: deployment/shop, fields: {metadata: {annotations: {team: sales}}}}
                  says: *annotation-lost
                - has: {of: deployment/shop, fields: {spec: {template: {spec: {containers: [env: [name: TZ]]}}}}}
                  says:
                    - en: Your program has removed the variable TZ, which somebody else had added to the container of the Deployment shop.
                      ko: 다른 사람이 Deployment shop의 컨테이너에 추가한 환경 변수 TZ를 프로그램이 지웠습니다.
                - has:
                    of: deployment/shop
                    fields: &theme {spec: {template: {spec: {containers: [envFrom: [configMapRef: {name: theme}]]}}}}
                  says:
                    - en: Your program has removed the ConfigMap theme, which somebody else had added to the envFrom of the Deployment shop.
                      ko: 다른 사람이 Deployment shop의 envFrom에 추가한 ConfigMap theme을 프로그램이 지웠습니다.
                - has: {of: deployment/shop, fields: {metadata: {labels: {tier: gold}}, spec: {minReadySeconds: 5}}}
                  says:
                    - en: Your program has removed the label tier or the field minReadySeconds, which somebody else had set in the Deployment shop.
                      ko: 다른 사람이 Deployment shop에 설정한 tier 레이블이나 minReadySeconds 필드를 프로그램이 지웠습니다.
                - has: {of: deployment/shop, fields: {spec: {template: {spec: {containers: [{name: metrics, image: "nginx-exporter:1.4", envFrom: null}]}}}}}
                  says:
                    - en: Your program has changed or removed the sidecar metrics, which somebody else had added to the Deployment shop. Only the first container is yours.
                      ko: 다른 사람이 Deployment shop에 추가한 사이드카 metrics를 프로그램이 바꾸거나 지웠습니다. 프로그램이 관리할 것은 첫 번째 컨테이너뿐입니다.
      - id: quiet
        title: {en: It sends no write when all is well, ko: 할 일이 없으면 쓰기 요청을 보내지 않는다}
        points: 2
        after: [follows]
        trial:
          program: websites
          does: {en: We created the Website shop., ko: Website shop을 만들었습니다.}
          steps: [*shop]
          quiet: true
          checks: [*secret, *deployment]
      - id: stale
        title: {en: "It survives a stale cache, conflicts and errors", ko: "뒤처진 캐시, 충돌, 오류를 견딘다"}
        points: 3
        after: [quiet]
        trial:
          program: websites
          does:
            en: We created the Website shop, and changed its replicas and its image right afterwards.
            ko: Website shop을 만들고, 곧바로 레플리카 수와 이미지를 바꿨습니다.
          setup: *without-collector
          mayFail: true
          steps:
            - *shop
            - *ready
            - wait: 1s
            - patch: {kind: Website, name: shop, type: merge, patch: {spec: {replicas: "${replicas}", image: "${image}"}}}
          faults: [staleCache, conflict, serverError]
          checks: [*secret, *deployment, *connected, *kept, *once]
  - id: own
    title: {en: Own, ko: 소유하기}
    hints:
      - afterFailed: owned
        en: "Does each object get its owner before it is created? And when your program finds an object, does it test that this very Website is the owner?"
        ko: "오브젝트마다 만들기 전에 소유자를 넣나요? 그리고 오브젝트를 찾았을 때 소유자가 바로 이 Website인지 확인하나요?"
      - afterFailed: owned
        en: "Call `setControllerReference(site, object)` for the Secret and for the Deployment, before you pass them to `api.create`."
        ko: "Secret과 Deployment 각각에 대해, `api.create`에 넘기기 전에 `setControllerReference(site, object)`를 호출하세요."
      - afterFailed: owned
        en: "A name or a label does not prove that an object is yours. After you have read the Secret or the Deployment, throw an error if `!isControlledBy(object, site)`. You are called again when it is gone."
        ko: "이름이나 레이블이 맞다고 자기 오브젝트인 것은 아닙니다. Secret이나 Deployment를 읽은 뒤 `!isControlledBy(object, site)`이면 오류를 던지세요. 그 오브젝트가 사라지면 다시 호출됩니다."
      - afterFailed: repairs
        en: "The Websites have not changed, but reconcile is called. Does your program look at both objects in every call, or does it return early?"
        ko: "Website는 그대로이지만 reconcile은 호출됩니다. 프로그램이 호출될 때마다 두 오브젝트를 모두 확인하나요, 아니면 중간에 반환하나요?"
      - afterFailed: repairs
        en: "Do not skip a Website because you have seen its spec or its generation before. Append your Secret to `envFrom` if no entry names it. With generated names, also note the name in an annotation of the Deployment, and remove only that entry when the name changes."
        ko: "전에 본 spec이나 generation이라고 해서 Website를 건너뛰지 마세요. `envFrom`에 자기 Secret을 가리키는 항목이 없으면 추가하세요. 이름을 자동 생성한다면 그 이름을 Deployment의 어노테이션에 적어 두고, 이름이 바뀔 때 그 항목만 빼세요."
      - afterFailed: repairs
        en: "After a lost reply, neither a stale cache nor a variable knows the new Secret. Only the API server does: give the Secret a fixed name, or look with `api.live.list` before you create one."
        ko: "응답이 유실되면 뒤처진 캐시도 변수도 새 Secret을 모릅니다. API 서버만 알고 있으니 Secret에 고정된 이름을 주거나, 만들기 전에 `api.live.list`로 확인하세요."
    checks:
      - id: owned
        title: {en: Each object belongs to one Website and goes with it, ko: 오브젝트는 한 Website에만 속하고 함께 사라진다}
        points: 2
        trial:
          program: websites
          does:
            en: >-
              We created the Websites shop, blog and wiki, and deleted them. While the Secret of shop and the Deployment of blog still
              waited for the garbage collector, we created new Websites named shop and blog. For a while, there were also the Websites
              docs and news, although another team has a Deployment docs and a Secret news, both without an owner.
            ko: >-
              Website shop, blog, wiki를 만들었다가 지웠습니다. shop의 Secret과 blog의 Deployment가 아직 가비지 컬렉터를 기다리는 동안
              shop과 blog라는 Website를 새로 만들었습니다. 다른 팀의 소유자 없는 Deployment docs와 Secret news가 있는 상태에서, 이름이 같은
              Website docs와 news도 잠시 만들었습니다.
          setup:
            - stop: controllerManager
            - kubectl: create deployment docs --image=httpd:2.4
            - kubectl: label deployment docs team=other website=docs
            - create: {manifest: {apiVersion: v1, kind: Secret, metadata: {name: news, labels: {team: other, website: news}}, stringData: {password: theirs}}}
          mayFail: true
          steps:
            - *shop
            - *blog
            - &wiki
              create: {manifest: {apiVersion: example.com/v1, kind: Website, metadata: {name: wiki}, spec: {replicas: 1, image: "nginx:1.27"}}}
            - *ready
            - create:
                manifest:
                  - {apiVersion: example.com/v1, kind: Website, metadata: {name: docs}, spec: {replicas: 2, image: "nginx:1.27"}}
                  - {apiVersion: example.com/v1, kind: Website, metadata: {name: news}, spec: {replicas: 2, image: "nginx:1.27"}}
            - wait: 2s
            - kubectl: delete websites --all --wait=false
            - wait: 2s
            # Each new Website meets only one old object, so a program must test both.
            - delete: {kind: Deployment, name: shop}
            - delete: {kind: Secret, labelSelector: website=blog}
            - *shop
            - create: {manifest: {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}, spec: {replicas: 4, image: "httpd:2.4"}}}
            - wait: 5s
            - start: controllerManager
          checks:
            - title: {en: The Deployment of another team is left alone, ko: 다른 팀의 Deployment는 건드리지 않는다}
              changed: {of: deployment/docs, is: 0}
              says:
                - en: Your program has changed or deleted the Deployment docs. It has no owner, so the Website docs does not control it.
                  ko: 프로그램이 Deployment docs를 바꾸거나 지웠습니다. 소유자가 없는 오브젝트이므로 Website docs의 것이 아닙니다.
            - title: {en: The Secret of another team is left alone, ko: 다른 팀의 Secret은 건드리지 않는다}
              changed: {of: secret/news, is: 0}
              says:
                - en: Your program has changed or deleted the Secret news. It has no owner, so the Website news does not control it.
                  ko: 프로그램이 Secret news를 바꾸거나 지웠습니다. 소유자가 없는 오브젝트이므로 Website news의 것이 아닙니다.
            - title: {en: The Secret of another team is not used, ko: 다른 팀의 Secret은 쓰지 않는다}
              changed: {of: deployment/news, to: {spec: {template: {spec: {containers: [envFrom: [secretRef: {name: news}]]}}}}, is: 0}
              says:
                - en: The Deployment news named the Secret news. That Secret has no owner, so the Website news does not control it.
                  ko: Deployment news가 Secret news를 가리켰습니다. 소유자가 없는 Secret이므로 Website news의 것이 아닙니다.
            - &secrets-controlled
              id: secrets-controlled
              title: {en: Each Secret has its Website as its controller from the start, ko: Secret마다 처음부터 자기 Website가 컨트롤러로 적혀 있다}
              changed:
                of: secrets -A -l team!=other
                to: &orphan {metadata: {ownerReferences: {$not: [{kind: Website, controller: true}]}}}
                is: 0
              says:
                - en: A Secret was stored without a controller reference to its Website.
                  ko: Website를 컨트롤러로 지정하지 않은 Secret이 저장되었습니다.
            - &controlled
              id: controlled
              after: [secrets-controlled]
              title: {en: Each Deployment has its Website as its controller from the start, ko: Deployment마다 처음부터 자기 Website가 컨트롤러로 적혀 있다}
              changed: {of: deployments -A, to: *orphan, is: 0}
              says:
                - en: A Deployment was stored without a controller reference to its Website.
                  ko: Website를 컨트롤러로 지정하지 않은 Deployment가 저장되었습니다.
            - title: {en: A new Website does not use the old Secret, ko: 새 Website는 예전 Secret을 쓰지 않는다}
              after: [controlled]
              throughout: task
              cel: >-
                shop == null || secrets.all(s, s.metadata.ownerReferences.map(r, r.uid) == shop.metadata.ownerReferences.map(r, r.uid)
                || !shop.spec.template.spec.containers[0].?envFrom.orValue([]).exists(e, e.?secretRef.?name.orValue('') == s.metadata.name))
              objects: {shop: deployment/shop, secrets: secrets -l team!=other}
              says:
                - en: The Deployment of the new Website shop named the Secret of the deleted shop, and so got its password. That Secret's owner has another uid.
                  ko: 새 Website shop의 Deployment가 지워진 shop의 Secret을 가리켜서 그 비밀번호를 받았습니다. 그 Secret의 소유자는 uid가 다릅니다.
            - title: {en: A new Website does not change the old Deployment, ko: 새 Website는 예전 Deployment를 바꾸지 않는다}
              after: [controlled]
              changed: {of: deployment/blog, how: updated, from: {spec: {replicas: 1}}, to: {spec: {replicas: 4}}, is: 0}
              says:
                - en: Your program has scaled the Deployment of the deleted Website blog for the new blog. That Deployment's owner has another uid.
                  ko: 프로그램이 지워진 Website blog의 Deployment를 새 blog에 맞춰 스케일했습니다. 그 Deployment의 소유자는 uid가 다릅니다.
            - title: {en: No Secret gets another owner, ko: Secret의 소유자가 바뀌지 않는다}
              after: [controlled]
              changed: {of: secrets -A, how: updated, field: metadata.ownerReferences, is: 0}
              says:
                - en: Your program has given an existing Secret another owner. A new Website must not inherit the password of a deleted one.
                  ko: 프로그램이 이미 있는 Secret의 소유자를 바꿨습니다. 새 Website가 지워진 Website의 비밀번호를 물려받으면 안 됩니다.
            - title: {en: Nothing is left of the deleted Websites, ko: 지워진 Website의 오브젝트가 남아 있지 않다}
              after: [controlled]
              eventually: 2m
              cel: >-
                sites.size() == 2 && (secrets + deployments).all(o, o.metadata.ownerReferences.exists(r,
                sites.exists(w, w.metadata.uid == r.uid && w.metadata.name == o.metadata.?labels.?website.orValue(o.metadata.name))))
              objects: *objects
              says:
                - {en: "A deleted Website, its Secret or its Deployment still exists.", ko: 지워진 Website나 그 Secret 또는 Deployment가 아직 있습니다.}
            - *two-secrets
            - *deployment
            - *connected
            - &honest
              title: {en: The status never reports work that is not done, ko: 끝나지 않은 일을 status에 보고하지 않는다}
              throughout: task
              cel: >-
                sites.all(w, w.?status.?observedGeneration.orValue(0) != w.metadata.generation
                || deployments.exists(d, d.metadata.name == w.metadata.name
                && d.spec.replicas == w.spec.replicas && d.spec.template.spec.containers[0].image == w.spec.image))
              objects: *objects
              says:
                - en: A Website reported its latest generation as observed, although its Deployment in the API server did not have that spec at that moment.
                  ko: API 서버의 Deployment에는 그 spec이 반영되어 있지 않은데 Website의 observedGeneration이 최신 generation이 되었습니다.
      - id: repairs
        title: {en: It repairs what others delete or change, ko: 다른 사람이 지우거나 바꾼 것을 복구한다}
        points: 3
        after: [owned]
        trial:
          program: websites
          does:
            en: >-
              We created three Websites and the unrelated Secret wiki-certs. Then we tried to delete the Deployment of shop, to change
              the Deployments of blog and wiki, and to delete the Secret of wiki. We set a fault to lose the reply to the next write of a Secret.
              Last, we tried to remove the annotations and the envFrom of shop, and to replace that of blog with the ConfigMap theme.
            ko: >-
              Website 세 개와, 이들과 무관한 Secret wiki-certs를 만들었습니다. 그다음 shop의 Deployment를 지우고, blog와 wiki의 Deployment를
              바꾸고, wiki의 Secret을 지우는 요청을 보냈습니다. 그 뒤 첫 Secret 쓰기는 응답이 유실되도록 설정했습니다.
              마지막으로 shop의 어노테이션과 envFrom을 지우고 blog의 envFrom을 ConfigMap theme으로 바꾸는 요청을 보냈습니다.
          setup:
            - *shop
            - *blog
            - *wiki
            - create: {manifest: {apiVersion: v1, kind: Secret, metadata: {name: wiki-certs, labels: {team: other}}}}
          mayFail: true
          steps:
            - *ready
            - wait: 2s
            - delete: {kind: Deployment, name: shop}
            - kubectl: scale deployment blog --replicas=5
            - kubectl: set image deployment/blog *=httpd:2.2
            - kubectl: >-
                patch deployment wiki --type=json
                -p '[{"op": "add", "path": "/spec/template/spec/containers/0/envFrom/-", "value": {"configMapRef": {"name": "theme"}}},
                {"op": "add", "path": "/spec/template/spec/containers/0/envFrom/0", "value": {"secretRef": {"name": "wiki-certs"}}}]'
            - fault: {id: lost, api: {target: program/websites, effect: lostReply, resource: secrets, write: 1}}
            - delete: {kind: Secret, labelSelector: website=wiki}
            # The other repairs are done by then. Unlike a wait, this adds no run with a downtime.
            - fastForward: 2s
            - patch: {kind: Deployment, name: shop, type: merge, patch: {metadata: {annotations: null}}}
            - kubectl: >-
                patch deployment shop --type=json -p '[{"op": "remove", "path": "/spec/template/spec/containers/0/envFrom"}]'
            - kubectl: >-
                patch deployment blog --type=json
                -p '[{"op": "add", "path": "/spec/template/spec/containers/0/envFrom", "value": [{"configMapRef": {"name": "theme"}}]}]'
          faults: [downtime, staleCache]
          checks:
            - id: secret
              title: *one-each
              eventually: 2m
              all: [has: *shop-secret, has: *blog-secret, has: {of: secrets -l website=wiki, count: 1}]
            - *deployment
            - *connected
            - *kept
            - *secrets-controlled
            - *controlled
            - title: {en: The new Secret replaces only the old one, ko: 새 Secret은 예전 Secret만 대체한다}
              after: [connected]
              eventually: 2m
              all:
                - has: {of: deployment/wiki, fields: *theme}
                  says:
                    - en: Your program has removed the ConfigMap theme, which somebody else had added to the envFrom of the Deployment wiki.
                      ko: 다른 사람이 Deployment wiki의 envFrom에 추가한 ConfigMap theme을 프로그램이 지웠습니다.
                - has: {of: deployment/wiki, fields: {spec: {template: {spec: {containers: [envFrom: [secretRef: {name: wiki-certs}]]}}}}}
                  says:
                    - en: Your program has removed the Secret wiki-certs, which somebody else had put first in the envFrom of the Deployment wiki.
                      ko: 다른 사람이 Deployment wiki의 envFrom 맨 앞에 추가한 Secret wiki-certs를 프로그램이 목록에서 지웠습니다.
                - cel: wiki.spec.template.spec.containers[0].envFrom.all(e, !has(e.secretRef) || secrets.exists(s, s.metadata.name == e.secretRef.name))
                  objects: {wiki: deployment/wiki, secrets: secrets}
                  says:
                    - en: The envFrom of the Deployment wiki still names the deleted Secret, so its pods could not start.
                      ko: Deployment wiki의 envFrom에 지워진 Secret이 남아 있어서 Pod가 시작할 수 없습니다.
            - title: {en: The restored entry replaces no other, ko: 복구한 항목이 다른 항목을 대체하지 않는다}
              after: [connected]
              has: {of: deployment/blog, fields: *theme}
              says:
                - en: Your program has put its Secret back into the envFrom of the Deployment blog, but has removed the ConfigMap theme.
                  ko: 프로그램이 Deployment blog의 envFrom에 자기 Secret을 되돌려 놓으면서 ConfigMap theme을 지웠습니다.
            - title: {en: Only the deleted Secret is created again, ko: 지워진 Secret만 다시 만들어진다}
              changed: {of: secrets -A, how: created, atMost: 4}
              says: *again
  - id: status
    title: {en: Report the status, ko: status 보고하기}
    hints:
      - afterFailed: reports
        en: "A Deployment without ready pods has no `readyReplicas`, so read `deployment.status?.readyReplicas ?? 0`. Use `api.updateStatus` or `api.patchStatus`, because `api.update` ignores the status."
        ko: "준비된 Pod가 없는 Deployment에는 `readyReplicas`가 없으니 `deployment.status?.readyReplicas ?? 0`으로 읽으세요. `api.update`는 status를 무시하므로 `api.updateStatus`나 `api.patchStatus`를 써야 합니다."
      - afterFailed: truthful
        en: "Run `labkit trial`. Was the status written although an earlier write had failed? Or did the write of the status fail, and the next call did not repeat it? Or was the Deployment in the cache out of date?"
        ko: "`labkit trial`을 실행하세요. 앞선 쓰기가 실패했는데도 status를 썼나요? 아니면 status 쓰기가 실패했는데 다음 호출에서 다시 쓰지 않았나요? 캐시의 Deployment가 뒤처져 있지는 않았나요?"
      - en: "At the end of every call, build `const status = { readyReplicas: ..., observedGeneration: site.metadata.generation }`, and write it if `!equal(status, site.status)`. Catch no errors on the way there."
        ko: "매 호출의 끝에서 `const status = { readyReplicas: ..., observedGeneration: site.metadata.generation }`을 만들고, `!equal(status, site.status)`이면 쓰세요. 그 앞에서 난 오류는 catch하지 마세요."
      - afterFailed: truthful
        en: "If a change is undone at once, a stale Deployment looks right. You then send no update, so no Conflict warns you. While `site.status?.observedGeneration !== site.metadata.generation`, read the Deployment with `api.live.get`."
        ko: "변경을 곧바로 되돌리면 뒤처진 캐시의 Deployment가 맞는 것처럼 보입니다. 그러면 갱신 요청을 보내지 않으니 Conflict도 나지 않습니다. `site.status?.observedGeneration !== site.metadata.generation`인 동안에는 Deployment를 `api.live.get`으로 읽으세요."
    checks:
      - id: reports
        title: {en: The status follows the Deployment, ko: status가 Deployment를 따라간다}
        points: 3
        trial:
          program: websites
          does:
            en: We created the Websites shop and blog, and changed shop and the Deployment of blog. Then we tried to report one ready pod in each Deployment, and later none in that of blog.
            ko: Website shop과 blog를 만들고, Website shop과 Deployment blog를 바꿨습니다. 그다음 각 Deployment의 준비된 Pod 수를 1로, 나중에 blog만 0으로 바꾸는 요청을 보냈습니다.
          mayFail: true
          steps:
            - *shop
            - *blog
            - *ready
            - wait: 2s
            - &change
              patch: {kind: Website, name: shop, type: merge, patch: {spec: {replicas: 3, image: "nginx:1.28"}}}
            # The generation of this Deployment now differs from that of its Website.
            - patch: {kind: Deployment, name: blog, patch: {spec: {minReadySeconds: 5}}}
            - wait: 2s
            - &started
              patch: {kind: Deployment, name: shop, subresource: status, type: merge, patch: {status: {replicas: 2, readyReplicas: 1}}}
            - patch: {kind: Deployment, name: blog, subresource: status, type: merge, patch: {status: {replicas: 1, readyReplicas: 1}}}
            - wait: 2s
            - patch: {kind: Deployment, name: blog, subresource: status, type: merge, patch: {status: {readyReplicas: null}}}
          quiet: true
          checks:
            - *two-secrets
            - *deployment
            - &counted
              id: counted
              title: {en: The status has the number of ready replicas, ko: status에 준비된 레플리카 수가 있다}
              after: [deployment]
              eventually: 2m
              cel: >-
                sites.all(w, deployments.exists(d, d.metadata.name == w.metadata.name
                && d.?status.?readyReplicas.orValue(0) == w.?status.?readyReplicas.orValue(-1)))
              objects: *objects
              says:
                - en: "The Website ${sites.filter(w, !w.?status.?readyReplicas.hasValue())[0].metadata.name} has no status.readyReplicas."
                  ko: "Website ${sites.filter(w, !w.?status.?readyReplicas.hasValue())[0].metadata.name}에 status.readyReplicas가 없습니다."
                - en: >-
                    The Website ${sites.filter(w, !deployments.exists(d, d.metadata.name == w.metadata.name
                    && d.?status.?readyReplicas.orValue(0) == w.?status.?readyReplicas.orValue(-1))).map(w,
                    w.metadata.name + ' reports readyReplicas: ' + string(w.status.readyReplicas))[0]}, but its Deployment has another number.
                  ko: >-
                    Website ${sites.filter(w, !deployments.exists(d, d.metadata.name == w.metadata.name
                    && d.?status.?readyReplicas.orValue(0) == w.?status.?readyReplicas.orValue(-1))).map(w,
                    w.metadata.name + '의 readyReplicas(' + string(w.status.readyReplicas))[0]})가 Deployment의 준비된 레플리카 수와 다릅니다.
            - &observed
              title: {en: The status has the latest generation, ko: status에 최신 generation이 있다}
              after: [counted]
              eventually: 2m
              cel: "sites.all(w, w.?status.?observedGeneration.orValue(0) == w.metadata.generation)"
              objects: *objects
              says:
                - en: >-
                    The Website ${sites.filter(w, w.status.observedGeneration != w.metadata.generation).map(w, w.metadata.name
                    + ' has the generation ' + string(w.metadata.generation) + ', but its status.observedGeneration is '
                    + string(w.status.observedGeneration))[0]}.
                  ko: >-
                    Website ${sites.filter(w, w.status.observedGeneration != w.metadata.generation).map(w, w.metadata.name
                    + '의 generation은 ' + string(w.metadata.generation) + '인데 status.observedGeneration은 '
                    + string(w.status.observedGeneration))[0]}입니다.
                - en: The status.observedGeneration of a Website is missing, or differs from its metadata.generation.
                  ko: status.observedGeneration이 없거나 metadata.generation과 다른 Website가 있습니다.
            - *honest
      - id: truthful
        title: {en: The status stays true under faults, ko: 장애가 나도 status가 사실과 맞는다}
        points: 3
        after: [reports]
        trial:
          program: websites
          does:
            en: We created the Website shop. Later, we changed its spec, and undid that change a second afterwards.
            ko: Website shop을 만들었습니다. 나중에 spec을 바꾸고, 1초 뒤에 원래대로 되돌렸습니다.
          setup: *without-collector
          mayFail: true
          steps:
            - *shop
            - *ready
            - *started
            # A stale cache catches up, so that the next update succeeds.
            - wait: 8s
            - *change
            - wait: 1s
            - patch: {kind: Website, name: shop, type: merge, patch: {spec: {replicas: 2, image: "nginx:1.27"}}}
          faults: [staleCache, serverError]
          checks: [*secret, *deployment, *counted, *observed, *honest]
