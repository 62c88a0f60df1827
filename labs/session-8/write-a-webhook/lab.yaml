# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: write-a-webhook, number: "8.3"}
title: {en: Write a webhook, ko: 웹훅 만들기}
minutes: 50
cluster:
  etcd: {members: 1}
  # Without a controller manager, no namespace has the service account that this plugin requires.
  apiServer: {flags: {disable-admission-plugins: ServiceAccount}}
  programs:
    gate: {role: webhook, watches: [Namespace], skeleton: gate.js}
inputs:
  app: {word: [4, 9]}
  # The start of a foreign image, and the end of an approved one.
  host: {choice: [registry.example.evil/, registryXexample/, mirror.test/registry.example/, "registry.example:5000/", my-registry.example/, registry.example-]}
  tag: {choice: [":1", ":latest", "", "@sha256:5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef"]}
  container: {choice: [cache, shipper]}
  namespace: {choice: [default, default, kube-system]}
setup:
  - &old-pods
    create:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: legacy}
          spec:
            initContainers: [{name: prepare, image: "busybox:1.36"}]
            containers: [{name: web, image: "nginx:1.25"}, {name: cache, image: "redis:7"}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: report, finalizers: [shop.example/archive]}
          spec: {containers: [{name: report, image: "busybox:1.36"}]}
  - &validating
    create:
      manifest:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: gate}
        webhooks: &webhooks
          - name: gate.shop.example
            clientConfig: {url: "https://gate.programs.internal"}
            rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]
            admissionReviewVersions: [v1]
            sideEffects: None
            failurePolicy: Fail
            timeoutSeconds: 3
tasks:
  - id: images
    checks:
      - id: enforced
        points: 5
        trial:
          program: gate
          does:
            en: We tried to create pods with approved and foreign images, and then to change the images of one of them.
            ko: 승인된 이미지와 외부 이미지로 Pod를 만드는 요청과, 그중 한 Pod의 이미지를 바꾸는 요청을 보냈습니다.
          setup: [*validating]
          mayFail: true
          steps:
            - kubectl: >-
                run shop --image=registry.example/web:1
                --overrides='{"spec":{"initContainers":[{"name":"prepare","image":"registry.example/prepare:1"}],"containers":[{"name":"web","image":"registry.example/${app}${tag}"},{"name":"${container}","image":"registry.example/team/cache:1"}]}}'
            - kubectl: run foreign -n ${namespace} --image=${host}${app}:1
            - kubectl: >-
                run second --image=registry.example/web:1
                --overrides='{"spec":{"containers":[{"name":"web","image":"registry.example/web:1"},{"name":"${container}","image":"${app}"},{"name":"proxy","image":"registry.example/proxy:1"}]}}'
            - kubectl: >-
                run init --image=registry.example/web:1
                --overrides='{"spec":{"initContainers":[{"name":"prepare","image":"registry.example/prepare:1"},{"name":"${container}","image":"busybox"}]}}'
            - kubectl: set image pod/shop web=registry.example/web:2
            - kubectl: set image pod/shop ${container}=${app}
            - kubectl: set image pod/shop prepare=busybox
          checks:
            - id: admitted
              title: {en: Pods with approved images are admitted, ko: 승인된 이미지를 쓰는 Pod는 허용된다}
              has: pod/shop
              says:
                - en: The pod shop was refused, although all of its images are approved, including registry.example/${app}${tag}.
                  ko: 이미지(registry.example/${app}${tag} 등)가 모두 승인된 것인데도 Pod shop의 생성이 거부되었습니다.
            - title: {en: Pods with a foreign image are refused, ko: 외부 이미지를 쓰는 Pod는 거부된다}
              all:
                - gone: pod/foreign -n ${namespace}
                  says:
                    - en: The pod foreign got into the namespace ${namespace} with the image ${host}${app}:1, which does not begin with registry.example/.
                      ko: 이미지(${host}${app}:1)가 registry.example/로 시작하지 않는데도 Pod foreign이 ${namespace} 네임스페이스에 들어왔습니다.
                - gone: pod/second
                  says:
                    - en: The pod second got in, although its second container, ${container}, has the image ${app}.
                      ko: 두 번째 컨테이너(${container})의 이미지가 ${app}인데도 Pod second가 들어왔습니다.
                - gone: pod/init
                  says:
                    - en: The pod init got in, although its second init container, ${container}, has the image busybox.
                      ko: 두 번째 init 컨테이너(${container})의 이미지가 busybox인데도 Pod init이 들어왔습니다.
            - title: {en: An update can bring in only approved images, ko: 업데이트로는 승인된 이미지만 들어온다}
              after: [admitted]
              all:
                - pods: {of: pod/shop, image: "registry.example/team/cache:1"}
                  says:
                    - en: An update gave the container ${container} of the existing pod shop the image ${app}.
                      ko: 이미 있던 Pod shop의 ${container} 컨테이너가 업데이트로 ${app} 이미지를 받았습니다.
                - has: {of: pod/shop, fields: {spec: {initContainers: [image: "registry.example/prepare:1"]}}}
                  says:
                    - en: An update gave the init container of the existing pod shop the image busybox.
                      ko: 이미 있던 Pod shop의 init 컨테이너가 업데이트로 busybox 이미지를 받았습니다.
                - pods: {of: pod/shop, image: "registry.example/web:2"}
                  says:
                    - en: The update of the pod shop to the approved image registry.example/web:2 was refused.
                      ko: Pod shop을 승인된 이미지 registry.example/web:2로 바꾸는 업데이트가 거부되었습니다.
            - &answered
              title: {en: The webhook answers every request, ko: 웹훅이 모든 요청에 답한다}
              requests: {resource: pods, code: 500, is: 0}
              says:
                - en: "A request failed with 500: the webhook threw an error, did not answer in time, or returned a patch that cannot be applied."
                  ko: "요청이 500으로 실패했습니다. 웹훅이 예외를 던졌거나, 제때 답하지 않았거나, 적용할 수 없는 패치를 반환했습니다."
  - id: old-pods
    checks:
      - id: tolerated
        points: 6
        trial:
          program: gate
          does:
            en: We tried to label a pod that is older than the rule, and to delete another, change its image and remove its finalizer. Later, we tried to change the images of the first, to bring back one that we had replaced, and to create a new pod.
            ko: 규칙보다 먼저 생긴 Pod에 레이블을 붙이고, 또 다른 예전 Pod를 지운 뒤 이미지를 바꾸고 파이널라이저를 제거하는 요청을 보냈습니다. 그 뒤에 첫 Pod의 이미지를 바꾸는 요청, 교체한 이미지를 되돌리는 요청, 새 Pod를 만드는 요청을 보냈습니다.
          setup: [*old-pods, *validating]
          mayFail: true
          faults: [downtime]
          # A downtime begins at the first step or after a wait. It must end before the next write, which would be refused.
          steps:
            - kubectl: get pods
            - fastForward: 12s
            - kubectl: label pod legacy team=shop
            - kubectl: delete pod report --wait=false
            - kubectl: set image pod/report report=perl:5
            - kubectl: patch pod report --type=merge -p '{"metadata":{"finalizers":null}}'
            - wait: 1s
            - kubectl: get pod legacy
            - fastForward: 12s
            - kubectl: set image pod/legacy cache=redis:7.4 web=registry.example/web:2
            - kubectl: set image pod/legacy web=registry.example/web:1
            - kubectl: set image pod/legacy web=nginx:1.25
            - kubectl: set image pod/legacy prepare=busybox:1.3
            - kubectl: run newcomer --image=nginx:1.25
          checks:
            - title: {en: An old pod can finish its deletion, ko: 예전 Pod의 삭제가 끝난다}
              gone: pod/report
              says:
                - en: The old pod report is stuck in Terminating, because the update that removes its finalizer was refused.
                  ko: 파이널라이저를 제거하는 업데이트가 거부되어 예전 Pod report가 Terminating에 멈춰 있습니다.
            - title: {en: An old pod can get a label, ko: 예전 Pod에 레이블을 붙일 수 있다}
              has: {of: pod/legacy, fields: {metadata: {labels: {team: shop}}}}
              says:
                - en: A label for the old pod legacy was refused, although that update changes no image.
                  ko: 이미지를 바꾸지 않는 업데이트인데도 예전 Pod legacy에 레이블을 붙이는 요청이 거부되었습니다.
            - title: {en: No new foreign image gets in, ko: 새 외부 이미지는 들어오지 못한다}
              all:
                - pods: {of: pod/legacy, image: "redis:7"}
                  says:
                    - en: An update changed an image of the old pod legacy from redis:7 to redis:7.4, which is a new foreign image.
                      ko: 업데이트가 예전 Pod legacy의 이미지를 redis:7에서 새 외부 이미지인 redis:7.4로 바꿨습니다.
                - gone: pod/newcomer
                  says:
                    - en: The new pod newcomer got in with the image nginx:1.25.
                      ko: 새 Pod newcomer가 nginx:1.25 이미지로 들어왔습니다.
                - has: {of: pod/legacy, fields: {spec: {initContainers: [image: "busybox:1.36"]}}}
                  says:
                    - en: An update gave the init container of the old pod legacy the new foreign image busybox:1.3 in place of busybox:1.36.
                      ko: 예전 Pod legacy의 init 컨테이너가 업데이트로 busybox:1.36 대신 새 외부 이미지 busybox:1.3을 받았습니다.
            - title: {en: The rule also applies during a deletion, ko: 삭제 중에도 규칙이 적용된다}
              changed: {of: pod/report, to: {spec: {containers: [image: "perl:5"]}}, is: 0}
              says:
                - en: An update gave the old pod report the new foreign image perl:5 while that pod was being deleted.
                  ko: 삭제 중인 예전 Pod report가 업데이트로 새 외부 이미지 perl:5를 받았습니다.
            - id: repaired
              title: {en: An old pod can be repaired one image at a time, ko: 예전 Pod의 이미지를 하나씩 고칠 수 있다}
              changed: {of: pod/legacy, to: {spec: {containers: [image: "registry.example/web:1"]}}}
              says:
                - en: An update that gives one container of the old pod legacy an approved image, and leaves the others as they are, was refused.
                  ko: 예전 Pod legacy의 컨테이너 하나만 승인된 이미지로 바꾸고 나머지는 그대로 두는 업데이트가 거부되었습니다.
            - title: {en: A replaced foreign image cannot return, ko: 교체한 외부 이미지는 되돌릴 수 없다}
              after: [repaired]
              pods: {of: pod/legacy, image: "registry.example/web:1"}
              says:
                - en: An update changed the container web of the old pod legacy from registry.example/web:1 back to nginx:1.25. A container may keep only the foreign image that it has now.
                  ko: 업데이트가 예전 Pod legacy의 web 컨테이너를 registry.example/web:1에서 nginx:1.25로 되돌렸습니다. 컨테이너는 지금 쓰고 있는 외부 이미지만 유지할 수 있습니다.
            - *answered
  - id: exemption
    checks:
      - id: current
        points: 6
        trial:
          program: gate
          does:
            en: We gave namespaces the label images=any or took it away, and each time sent a pod with a foreign image right afterwards. We also tried to change the image of a pod before and after its namespace lost the label.
            ko: 네임스페이스에 images=any 레이블을 붙이거나 떼고, 그때마다 곧바로 외부 이미지를 쓰는 Pod를 보냈습니다. 레이블을 떼기 전과 뗀 뒤에 그 네임스페이스에 있는 Pod의 이미지를 바꾸는 요청도 보냈습니다.
          setup:
            - &sandbox {create: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: sandbox, labels: {images: any}}}}}
            - create: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: team, labels: {images: any-approved}}}}
            - *validating
          mayFail: true
          faults: [staleCache]
          # The short waits let a healthy cache catch up.
          steps:
            - kubectl: run experiment -n sandbox --image=nginx
            - kubectl: set image pod/experiment -n sandbox experiment=redis
            - kubectl: run too-early -n team --image=nginx --labels=images=any
            - kubectl: label namespace sandbox images-
            - wait: 100ms
            - kubectl: run too-late -n sandbox --image=nginx
            - kubectl: set image pod/experiment -n sandbox experiment=perl
            - kubectl: label namespace team images=any --overwrite
            - wait: 100ms
            - kubectl: run just-allowed -n team --image=nginx
            - create: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: new, labels: {images: any}}}}
            - wait: 100ms
            - kubectl: run first -n new --image=nginx
          checks:
            - title: {en: An exempt namespace can use any image, ko: 예외 네임스페이스는 어떤 이미지든 쓸 수 있다}
              has: pod/experiment -n sandbox
              says:
                - en: The pod experiment was refused, although its namespace sandbox had the label images=any.
                  ko: 네임스페이스 sandbox에 images=any 레이블이 있었는데도 Pod experiment가 거부되었습니다.
            - title: {en: The exemption also applies to updates, ko: 예외는 업데이트에도 적용된다}
              changed: {of: pod/experiment -n sandbox, to: {spec: {containers: [image: redis]}}}
              says:
                - en: The update of the pod experiment to the image redis was refused, although its namespace sandbox had the label images=any.
                  ko: 네임스페이스 sandbox에 images=any 레이블이 있었는데도 Pod experiment의 이미지를 redis로 바꾸는 업데이트가 거부되었습니다.
            - title: {en: The rule applies without the label, ko: 레이블이 없으면 규칙이 적용된다}
              all:
                - gone: pod/too-early -n team
                  says:
                    - en: The pod too-early got in with the image nginx while its namespace team had the label images=any-approved, not images=any. The labels of the pod do not count.
                      ko: 네임스페이스 team의 레이블이 images=any가 아니라 images=any-approved일 때 Pod too-early가 nginx 이미지로 들어왔습니다. Pod 자신의 레이블은 상관없습니다.
                - gone: pod/too-late -n sandbox
                  says:
                    - en: The pod too-late got in with the image nginx after its namespace sandbox had lost the label images=any.
                      ko: 네임스페이스 sandbox에서 images=any 레이블을 뗀 뒤에 Pod too-late가 nginx 이미지로 들어왔습니다.
            - title: {en: An existing pod loses the exemption with its namespace, ko: 네임스페이스의 예외가 끝나면 기존 Pod에도 규칙이 적용된다}
              changed: {of: pod/experiment -n sandbox, to: {spec: {containers: [image: perl]}}, is: 0}
              says:
                - en: An update gave the pod experiment the new foreign image perl after its namespace sandbox had lost the label images=any.
                  ko: 네임스페이스 sandbox에서 images=any 레이블을 뗀 뒤에 Pod experiment가 업데이트로 새 외부 이미지 perl을 받았습니다.
            - id: admitted
              title: {en: A new exemption applies to the next pod, ko: 새 예외는 바로 다음 Pod부터 적용된다}
              all:
                - has: pod/just-allowed -n team
                  says:
                    - en: The pod just-allowed was refused, although its namespace team had just been labeled images=any.
                      ko: 네임스페이스 team에 방금 images=any 레이블을 붙였는데도 Pod just-allowed가 거부되었습니다.
                - has: pod/first -n new
                  says:
                    - en: The pod first was refused, although its namespace had just been created with the label images=any.
                      ko: 네임스페이스를 방금 images=any 레이블과 함께 만들었는데도 Pod first가 거부되었습니다.
            - *answered
  - id: sidecar
    setup:
      - kubectl: delete validatingwebhookconfigurations,mutatingwebhookconfigurations --all
      - &mutating
        create:
          manifest:
            apiVersion: admissionregistration.k8s.io/v1
            kind: MutatingWebhookConfiguration
            metadata: {name: gate}
            webhooks: *webhooks
    checks:
      - id: injected
        points: 8
        trial:
          program: gate
          does:
            en: We tried to create various pods with and without the label logs=ship, and to update an old pod that has this label. We also gave the label to the existing pod no-labels, and removed it again.
            ko: logs=ship 레이블이 있거나 없는 여러 Pod를 만드는 요청과, 이 레이블이 있는 예전 Pod를 업데이트하는 요청을 보냈습니다. 이미 만든 Pod no-labels에 이 레이블을 붙였다 떼는 요청도 보냈습니다.
          setup:
            - *sandbox
            - kubectl: run old --image=registry.example/web:1 --labels=logs=ship
            - *mutating
          mayFail: true
          steps:
            - kubectl: run plain --image=registry.example/web:1 --labels=logs=ship
            - kubectl: run annotated --image=registry.example/web:1 --labels=logs=ship --annotations=owner=shop --env=TZ=UTC
            - kubectl: >-
                run copy --image=registry.example/web:1 --labels=logs=ship --annotations=shop.example/logs=shipped
                --overrides='{"spec":{"containers":[{"name":"web","image":"registry.example/web:1"},{"name":"shipper","image":"registry.example/shipper:1"}]}}'
            - kubectl: >-
                run own-shipper --image=registry.example/web:1 --labels=logs=ship --annotations=shop.example/logs=pending
                --overrides='{"spec":{"containers":[{"name":"shipper","image":"registry.example/shipper:2"},{"name":"web","image":"registry.example/web:1"}]}}'
            - kubectl: >-
                run init-shipper --image=registry.example/web:1 --labels=logs=ship
                --overrides='{"spec":{"initContainers":[{"name":"shipper","image":"registry.example/shipper:1","restartPolicy":"Always"}]}}'
            - kubectl: >-
                run look-alike --image=registry.example/web:1 --labels=logs=ship
                --overrides='{"spec":{"containers":[{"name":"web","image":"registry.example/web:1"},{"name":"shipper-proxy","image":"registry.example/shipper:1"}]}}'
            - kubectl: run only-annotation --image=registry.example/web:1 --labels=logs=ship --annotations=shop.example/logs=shipped
            - kubectl: run experiment -n sandbox --image=nginx --labels=logs=ship
            - kubectl: run system -n kube-system --image=registry.example/web:1 --labels=logs=ship
            - kubectl: run foreign --image=nginx --labels=logs=ship
            - kubectl: run shipper --image=vector:1 --labels=logs=ship
            - kubectl: run other-value --image=registry.example/web:1 --labels=logs=shipped
            - create:
                manifest:
                  apiVersion: v1
                  kind: Pod
                  metadata: {name: no-labels}
                  spec: {containers: [{name: web, image: "registry.example/web:1"}]}
            - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: no-image, labels: {logs: ship}}, spec: {containers: [{name: web}]}}}
            - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: no-init-image}, spec: {initContainers: [name: prepare], containers: [{name: web, image: "registry.example/web:1"}]}}}
            - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: no-containers, labels: {logs: ship}}, spec: {}}}
            - kubectl: label pod old team=shop
            - kubectl: set image pod/old old=nginx
            - kubectl: label pod no-labels logs=ship
            - kubectl: label pod no-labels logs-
          checks:
            - id: enforced
              title: {en: The rule for images still applies, ko: 이미지 규칙은 여전히 적용된다}
              all:
                - gone: pod/foreign
                  says:
                    - en: The pod foreign, which has the label logs=ship, got in with the image nginx.
                      ko: logs=ship 레이블이 있는 Pod foreign이 nginx 이미지로 들어왔습니다.
                - gone: pod/shipper
                  says:
                    - en: A pod with the label logs=ship got in, although its own container named shipper has the foreign image vector:1.
                      ko: 원래 있던 shipper 컨테이너가 외부 이미지 vector:1을 쓰는데도 logs=ship 레이블이 있는 Pod가 들어왔습니다.
                - pods: {of: pod/old, image: "registry.example/web:1"}
                  says:
                    - en: An update gave the existing pod old, which has the label logs=ship, the image nginx.
                      ko: logs=ship 레이블이 있는 기존 Pod old가 업데이트로 nginx 이미지를 받았습니다.
            - id: admitted
              title: {en: The pods that ask for a sidecar are created, ko: 사이드카를 요청한 Pod가 만들어진다}
              after: [enforced]
              all:
                - has: pod/annotated
                  says:
                    - en: The pod annotated, which has the label logs=ship and an annotation of its own, could not be created. labkit trial shows the error.
                      ko: logs=ship 레이블과 자기 어노테이션이 있는 Pod annotated를 만들지 못했습니다. 오류는 labkit trial로 볼 수 있습니다.
                - has: pod/plain
                  says:
                    - en: The pod plain, which has no annotations, could not be created, although a pod with annotations could. A patch cannot add a key below metadata.annotations if that field is missing.
                      ko: 어노테이션이 있는 Pod는 만들어졌지만 어노테이션이 없는 Pod plain은 만들지 못했습니다. metadata.annotations 필드가 없으면 패치로 그 아래에 키를 추가할 수 없습니다.
                - all: [has: pod/copy, has: pod/own-shipper]
                  says:
                    - objects: {copy: pod/copy}
                      en: "The pod ${copy == null ? 'copy' : 'own-shipper'}, which already has a container named shipper, could not be created."
                      ko: "shipper 컨테이너가 이미 있는 Pod ${copy == null ? 'copy' : 'own-shipper'}의 생성이 실패했습니다."
                - has: pod/init-shipper
                  says:
                    - en: The pod init-shipper, which already has an init container named shipper, could not be created.
                      ko: 이름이 shipper인 init 컨테이너가 이미 있는 Pod init-shipper를 만들지 못했습니다.
                - has: pod/experiment -n sandbox
                  says:
                    - en: The pod experiment could not be created, although its namespace has the label images=any.
                      ko: 네임스페이스에 images=any 레이블이 있는데도 Pod experiment를 만들지 못했습니다.
                - has: pod/only-annotation
                  says:
                    - en: The pod only-annotation, which already has the annotation shop.example/logs, could not be created.
                      ko: shop.example/logs 어노테이션이 이미 있는 Pod only-annotation을 만들지 못했습니다.
                - has: pod/look-alike
                  says:
                    - en: The pod look-alike, whose container shipper-proxy has the image registry.example/shipper:1, could not be created.
                      ko: shipper-proxy 컨테이너가 registry.example/shipper:1 이미지를 쓰는 Pod look-alike를 만들지 못했습니다.
                - has: pod/system -n kube-system
                  says:
                    - en: The pod system in the namespace kube-system could not be created, although its image is approved.
                      ko: 이미지가 승인된 것인데도 네임스페이스 kube-system에 Pod system을 만들지 못했습니다.
            - title: {en: Each has its own container and the sidecar, ko: 각 Pod에 원래 컨테이너와 사이드카가 있다}
              after: [admitted]
              of: &shipping >-
                pods -A -l logs=ship --field-selector
                metadata.name!=old,metadata.name!=no-containers,metadata.name!=own-shipper,metadata.name!=init-shipper,metadata.name!=look-alike
              all:
                - has: {fields: {spec: {containers: [name: shipper]}}}
                  says:
                    - objects: {pods: *shipping}
                      en: "These pods have the label logs=ship, but no container named shipper: ${pods.filter(p, !p.spec.containers.exists(c, c.name == 'shipper')).map(p, p.metadata.namespace + '/' + p.metadata.name + ' (' + p.spec.containers.map(c, c.name + '=' + c.image).join(', ') + ')')}"
                      ko: "logs=ship 레이블이 있는데 shipper 컨테이너가 없는 Pod: ${pods.filter(p, !p.spec.containers.exists(c, c.name == 'shipper')).map(p, p.metadata.namespace + '/' + p.metadata.name + ' (' + p.spec.containers.map(c, c.name + '=' + c.image).join(', ') + ')')}"
                - has: {fields: {spec: {containers: [{name: shipper, image: "registry.example/shipper:1"}]}}}
                  says:
                    - objects: {pods: *shipping}
                      en: "The container shipper must have the image registry.example/shipper:1. The pods have: ${pods.map(p, p.spec.containers.filter(c, c.name == 'shipper')[0].image).distinct()}"
                      ko: "shipper 컨테이너의 이미지는 registry.example/shipper:1이어야 합니다. 저장된 이미지: ${pods.map(p, p.spec.containers.filter(c, c.name == 'shipper')[0].image).distinct()}"
                - has: {fields: {spec: {containers: {$exactly: [name: shipper, name: {$not: shipper}]}}}}
                  says:
                    - objects: {pods: *shipping}
                      en: "These pods do not have exactly their own container and one sidecar: ${pods.filter(p, p.spec.containers.size() != 2).map(p, p.metadata.name + ' (' + p.spec.containers.map(c, c.name + '=' + c.image).join(', ') + ')')}"
                      ko: "원래 컨테이너와 사이드카 하나만 있어야 하는데 그렇지 않은 Pod: ${pods.filter(p, p.spec.containers.size() != 2).map(p, p.metadata.name + ' (' + p.spec.containers.map(c, c.name + '=' + c.image).join(', ') + ')')}"
                - has: {of: pod/look-alike, fields: {spec: {containers: {$exactly: [name: web, name: shipper-proxy, name: shipper]}}}}
                  says:
                    - objects: {pod: pod/look-alike}
                      en: "The pod look-alike came with the containers web and shipper-proxy. It must be stored with both, and with one named shipper. Its containers are now ${pod.spec.containers.map(c, c.name + '=' + c.image)}."
                      ko: "Pod look-alike에는 원래 web과 shipper-proxy 컨테이너가 있었습니다. 이 둘과 shipper 컨테이너가 함께 저장되어야 합니다. 저장된 컨테이너: ${pod.spec.containers.map(c, c.name + '=' + c.image)}"
            - title: {en: Each keeps what it came with, ko: 각 Pod에 원래 있던 것이 그대로 남는다}
              after: [admitted]
              all:
                - has: {of: pod/own-shipper, fields: {spec: {containers: {$exactly: [name: web, {name: shipper, image: "registry.example/shipper:2"}]}}}}
                  says:
                    - objects: {pod: pod/own-shipper}
                      en: "The pod own-shipper came with web and shipper=registry.example/shipper:2, and the webhook changed them. Its containers are now ${pod.spec.containers.map(c, c.name + '=' + c.image)}."
                      ko: "Pod own-shipper에는 web과 shipper=registry.example/shipper:2 컨테이너가 있었는데 웹훅이 컨테이너 구성을 바꿨습니다. 저장된 컨테이너: ${pod.spec.containers.map(c, c.name + '=' + c.image)}"
                - has: {of: pod/init-shipper, fields: {spec: {initContainers: [name: shipper], containers: {$exactly: [name: init-shipper]}}}}
                  says:
                    - objects: {pod: pod/init-shipper}
                      en: "The pod init-shipper came with an init container named shipper, and the webhook changed its containers. Its containers are now ${pod.spec.containers.map(c, c.name + '=' + c.image)}."
                      ko: "Pod init-shipper에는 이름이 shipper인 init 컨테이너가 이미 있었는데 웹훅이 컨테이너 구성을 바꿨습니다. 저장된 컨테이너: ${pod.spec.containers.map(c, c.name + '=' + c.image)}"
                - pods: {of: pod/annotated, container: {name: annotated, env: [name: TZ]}}
                  says:
                    - objects: {pod: pod/annotated}
                      en: "The container of the pod annotated has lost its variable TZ. Its containers are now ${pod.spec.containers.map(c, c.name + '=' + c.image)}."
                      ko: "Pod annotated의 컨테이너에 원래 있던 환경 변수 TZ가 사라졌습니다. 저장된 컨테이너: ${pod.spec.containers.map(c, c.name + '=' + c.image)}"
                - has: {of: pod/annotated, fields: {metadata: {annotations: {owner: shop}}}}
                  says:
                    - en: The pod annotated has lost its own annotation owner=shop.
                      ko: Pod annotated에 원래 있던 owner=shop 어노테이션이 사라졌습니다.
            - title: {en: Each has the annotation shop.example/logs=shipped, ko: 각 Pod에 shop.example/logs=shipped 어노테이션이 있다}
              after: [admitted]
              has:
                of: pods -A -l logs=ship --field-selector metadata.name!=old,metadata.name!=no-containers
                fields: {metadata: {annotations: {shop.example/logs: shipped}}}
            - title: {en: Other pods are admitted unchanged, ko: 다른 Pod는 그대로 허용된다}
              all:
                - all: [has: pod/other-value, has: pod/no-labels]
                  says:
                    - objects: {other: pod/other-value}
                      en: "The pod ${other == null ? 'other-value' : 'no-labels'} could not be created, although its image is approved."
                      ko: "이미지가 승인된 것인데도 Pod ${other == null ? 'other-value' : 'no-labels'}의 생성이 실패했습니다."
                - has: {of: pod/old, fields: {metadata: {labels: {team: shop}}}}
                  says:
                    - en: The existing pod old, which has the label logs=ship but no sidecar, can no longer be updated.
                      ko: logs=ship 레이블은 있지만 사이드카가 없는 기존 Pod old를 더 이상 업데이트할 수 없습니다.
                - has: {of: pod/other-value, fields: &untouched {metadata: {annotations: null}, spec: {containers: {$exactly: [{}]}}}}
                  says:
                    - objects: {pod: pod/other-value}
                      en: "The webhook changed the pod other-value, whose label is logs=shipped. Its containers are now ${pod.spec.containers.map(c, c.name + '=' + c.image)}."
                      ko: "레이블이 logs=shipped인 Pod other-value를 웹훅이 바꿨습니다. 저장된 컨테이너: ${pod.spec.containers.map(c, c.name + '=' + c.image)}"
                - has: {of: pod/no-labels, fields: *untouched}
                  says:
                    - objects: {pod: pod/no-labels}
                      en: "The webhook changed the pod no-labels, which was created without labels. Its containers are now ${pod.spec.containers.map(c, c.name + '=' + c.image)}."
                      ko: "레이블 없이 만든 Pod no-labels를 웹훅이 바꿨습니다. 저장된 컨테이너: ${pod.spec.containers.map(c, c.name + '=' + c.image)}"
                - has: {of: pod/old, fields: *untouched}
                  says:
                    - objects: {pod: pod/old}
                      en: "The webhook changed the pod old, which is not new. Its containers are now ${pod.spec.containers.map(c, c.name + '=' + c.image)}."
                      ko: "새 Pod가 아닌 Pod old를 웹훅이 바꿨습니다. 저장된 컨테이너: ${pod.spec.containers.map(c, c.name + '=' + c.image)}"
            - title: {en: An existing pod can get the label logs=ship, ko: 기존 Pod에 logs=ship 레이블을 붙일 수 있다}
              changed: {of: pod/no-labels, to: {metadata: {labels: {logs: ship}}}}
              says:
                - en: The update that gives the existing pod no-labels the label logs=ship failed. Only a new pod gets a sidecar.
                  ko: 기존 Pod no-labels에 logs=ship 레이블을 붙이는 업데이트가 실패했습니다. 사이드카는 새 Pod에만 넣습니다.
            - title: {en: The webhook answers every request, ko: 웹훅이 모든 요청에 답한다}
              requests: {resource: pods, code: 500, is: 0}
              says:
                - en: "A request failed with 500, and labkit trial shows which. Does your webhook throw an error for the pod no-image or no-init-image, each of which has a container without an image? Does it throw for the pod no-containers, or append to its missing list?"
                  ko: "요청이 500으로 실패했습니다. 어느 요청인지는 labkit trial로 볼 수 있습니다. 컨테이너에 image가 없는 Pod no-image나 no-init-image에서 웹훅이 예외를 던지지 않나요? Pod no-containers에서 예외를 던지거나, 없는 목록에 항목을 추가하지는 않나요?"
