@@SCHEMA:lab@@
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: @@NAME@@}
title: {en: "@@NAME@@: one password for each app", ko: "@@NAME@@: 앱마다 비밀번호 하나"}
minutes: 20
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
  - id: create                    # its text and its hints are in README.md and README.ko.md, at {{task create}}
    title: {en: Create the Secret, ko: Secret 만들기}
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
