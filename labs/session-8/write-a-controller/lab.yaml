# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: write-a-controller, number: "8.1"}
title: {en: Write a controller, ko: 컨트롤러 작성하기}
minutes: 60
picture: application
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
    checks:
      - id: works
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
    checks:
      - id: follows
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
        points: 2
        after: [follows]
        trial:
          program: websites
          does: {en: We created the Website shop., ko: Website shop을 만들었습니다.}
          steps: [*shop]
          quiet: true
          checks: [*secret, *deployment]
      - id: stale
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
    checks:
      - id: owned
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
    checks:
      - id: reports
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
