# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-custom-kinds}
title: {en: Custom kinds, ko: 커스텀 리소스}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [genomics, weather, seismic, oceans]}
  name: {choice: [weekly, offsite, monthly, cold]}
  field: {choice: [copies, generations, keepLast]}
  count: {integer: [4, 30]}
  paused: {integer: [1, 4]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: |
      create -f -
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: archiveplans.ops.example.com}
      spec:
        group: ops.example.com
        scope: Namespaced
        names: {kind: ArchivePlan, plural: archiveplans}
        versions:
          - name: v1beta2
            served: true
            storage: true
            schema:
              openAPIV3Schema:
                type: object
                description: ArchivePlan makes archives of a claim.
                properties:
                  spec:
                    type: object
                    required: [source]
                    properties:
                      source:
                        type: object
                        description: The data to archive.
                        properties:
                          claimName: {type: string, description: The name of a PersistentVolumeClaim.}
                      retention:
                        type: object
                        description: When old archives are removed.
                        properties:
                          ${field}: {type: integer, description: The number of archives to keep.}
                          maxAge: {type: integer, description: The number of days after which an archive is removed.}
                      paused: {type: boolean, description: Whether the plan is paused.}
  - kubectl: wait --for=condition=Established crd/archiveplans.ops.example.com
  - node:
      name: controlplane
      command:
        - |
          for n in 1 2 3 4; do
            paused=false
            if [ $n = ${paused} ]; then paused=true; fi
            kubectl create namespace site-$n
            kubectl create -n site-$n -f - <<EOF
          apiVersion: ops.example.com/v1beta2
          kind: ArchivePlan
          metadata: {name: daily}
          spec: {source: {claimName: data}, paused: $paused}
          EOF
          done
tasks:
  - id: question
    title: {en: Custom kinds, ko: 커스텀 리소스}
    checks:
      - id: namespace
        title: {en: The namespace of the paused plan, ko: 일시 중지된 계획의 네임스페이스}
        points: 2
        answer: {form: {type: object, resource: namespaces}, equals: "'site-${paused}'", penalty: 1}
      - id: plan
        title: {en: The new plan archives the claim, ko: 새 계획이 클레임을 보관한다}
        points: 2
        has:
          of: &plan {apiVersion: ops.example.com/v1beta2, kind: ArchivePlan, name: "${name}", namespace: "${ns}"}
          fields: {spec: {source: {claimName: samples}, paused: {$not: true}}}
      - id: retention
        title: {en: It keeps the required number of archives, ko: 요구한 개수만큼 아카이브를 유지한다}
        points: 2
        hide: wanted
        has:
          of: *plan
          # The schema has only one of these fields.
          fields: {spec: {retention: {$oneOf: [{copies: "${count}"}, {generations: "${count}"}, {keepLast: "${count}"}]}}}
