@@SCHEMA:lab@@
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: @@NAME@@}
title: {en: "@@NAME@@: one password for each app", ko: "@@NAME@@: 앱마다 비밀번호 하나"}
minutes: 20
objectives:
  - en: You can write a controller that survives a crash and a failed request.
    ko: 도중에 죽거나 요청이 실패해도 올바르게 동작하는 컨트롤러를 작성할 수 있습니다.
# Each run of a trial boots this cluster, so keep it small.
cluster:
  etcd: {members: 1}
  apiServer: {}
  programs:
    passwords:                    # the student's file is passwords.js
      role: controller
      for: ConfigMap
      owns: [Secret]
      skeleton: passwords.js
setup:
  - kubectl: create configmap shop --from-literal=password=required
tasks:
  - id: create                    # its text is in README.md and README.ko.md, at {{task create}}
    title: {en: Create the Secret, ko: Secret 만들기}
    hints:
      - afterFailed: one-secret
        en: "Look for the Secret with api.get. If it does not exist, create it with api.create."
        ko: "api.get으로 Secret을 찾고, 없으면 api.create로 만드세요."
      - afterFailed: survives
        en: "Derive the Secret's name from the ConfigMap's name. Do not catch errors: reconcile is called again if it throws."
        ko: "Secret의 이름은 ConfigMap의 이름으로 정하세요. 오류는 잡지 마세요. reconcile이 예외를 던지면 다시 호출됩니다."
    checks:
      - id: one-secret
        title: {en: The app shop has one Secret, ko: 앱 shop에 Secret이 하나 있다}
        points: 4
        of: secrets -l app=shop
        all:
          - has: {count: 1}
          - has: {fields: {data: {password: {$not: null}}}}
      - id: survives
        title: {en: The controller survives faults, ko: 컨트롤러가 장애를 견딘다}
        points: 6
        after: [one-secret]       # the trial runs only if that check passed
        trial:
          program: passwords      # a new cluster gets only the source of this program
          does: {en: We created a ConfigMap that requires a password., ko: 비밀번호가 필요한 ConfigMap을 만들었습니다.}
          steps:
            - kubectl: create configmap blog --from-literal=password=required
          faults: [crash, serverError]   # one run for each fault and each write of the program
          checks:
            - id: one-secret
              title: {en: The app blog has one Secret, ko: 앱 blog에 Secret이 하나 있다}
              has: {of: secrets -l app=blog, count: 1}
