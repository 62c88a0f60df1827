title:
  en: A custom resource, from its definition to its deletion
nodes: 1
rows:
- run: kubectl apply -f definition.yaml
  files:
    definition.yaml: |
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: crontabs.stable.example.com}
      spec:
        group: stable.example.com
        scope: Namespaced
        names: {plural: crontabs, singular: crontab, kind: CronTab, shortNames: [ct], categories: [all]}
        versions:
        - name: v1
          served: true
          storage: true
          subresources:
            status: {}
            scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas, labelSelectorPath: .status.labelSelector}
          additionalPrinterColumns:
          - {name: Spec, type: string, description: The cron spec defining the interval a CronJob is run, jsonPath: .spec.cronSpec}
          - {name: Replicas, type: integer, description: The number of jobs launched by the CronJob, jsonPath: .spec.replicas}
          - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
          schema:
            openAPIV3Schema:
              type: object
              description: A table of jobs.
              properties:
                spec:
                  type: object
                  required: [cronSpec]
                  x-kubernetes-validations:
                  - {rule: "self.minReplicas <= self.replicas", message: replicas should be greater than or equal to minReplicas}
                  - {rule: "self.image == oldSelf.image", message: image is immutable, fieldPath: .image}
                  properties:
                    cronSpec: {type: string, pattern: '^(\d+|\*)(/\d+)?(\s+(\d+|\*)(/\d+)?){4}$', description: When to run.}
                    image: {type: string, default: my-awesome-cron-image}
                    replicas: {type: integer, minimum: 1, maximum: 10, default: 1}
                    minReplicas: {type: integer, default: 0}
                    parts:
                      type: array
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      items: {type: object, required: [name], properties: {name: {type: string}, size: {type: integer}}}
                status:
                  type: object
                  properties: {replicas: {type: integer}, labelSelector: {type: string}}
  out: |
    customresourcedefinition.apiextensions.k8s.io/crontabs.stable.example.com created
- run: kubectl wait --for=condition=established crd/crontabs.stable.example.com --timeout=60s
  out: |
    customresourcedefinition.apiextensions.k8s.io/crontabs.stable.example.com condition met
- run: kubectl get crd crontabs.stable.example.com -o name
  out: |
    customresourcedefinition.apiextensions.k8s.io/crontabs.stable.example.com
- run: kubectl api-resources --api-group=stable.example.com --no-headers
  out: |
    crontabs  ct  stable.example.com/v1  true  CronTab
- run: kubectl explain crontab.spec.cronSpec | grep FIELD
  out: |
    FIELD: cronSpec <string>
- run: kubectl explain crontab.spec | grep parts
  out: "  parts\t<[]Object>\n"
- run: kubectl explain crontab | grep jobs
  out: |2
        A table of jobs.
- run: kubectl apply -f cron.yaml
  files:
    cron.yaml: |
      apiVersion: stable.example.com/v1
      kind: CronTab
      metadata: {name: my-new-cron-object}
      spec: {cronSpec: "* * * * */5", image: nginx}
  out: |
    crontab.stable.example.com/my-new-cron-object created
- run: kubectl apply -f cron.yaml
  out: |
    crontab.stable.example.com/my-new-cron-object unchanged
- run: kubectl get ct
  out: |
    NAME  SPEC  REPLICAS  AGE
    my-new-cron-object  * * * * */5  1  <age>
- run: kubectl get all -o name
  out: |
    service/kubernetes
    crontab.stable.example.com/my-new-cron-object
- run: kubectl get ct my-new-cron-object -o jsonpath='{.spec.replicas} {.metadata.generation}{"\n"}'
  out: |
    1 1
- run: kubectl describe ct my-new-cron-object | grep 'Cron Spec'
  out: |2
      Cron Spec:  * * * * */5
- run: kubectl patch ct my-new-cron-object --type=merge -p '{"spec":{"replicas":3}}'
  out: |
    crontab.stable.example.com/my-new-cron-object patched
- run: kubectl patch ct my-new-cron-object --type=json -p '[{"op":"replace","path":"/spec/replicas","value":4}]'
  out: |
    crontab.stable.example.com/my-new-cron-object patched
- run: kubectl patch ct my-new-cron-object -p '{"spec":{"replicas":3}}'
  code: 1
  err: |
    error: application/strategic-merge-patch+json is not supported by stable.example.com/v1, Kind=CronTab: the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml
- run: kubectl patch ct my-new-cron-object --type=merge -p '{"spec":{"replicas":15}}'
  code: 1
  err: |
    The CronTab "my-new-cron-object" is invalid: spec.replicas: Invalid value: 15: spec.replicas in body should be less than or equal to 10
- run: kubectl patch ct my-new-cron-object --type=merge -p '{"spec":{"minReplicas":9}}'
  code: 1
  err: |
    The CronTab "my-new-cron-object" is invalid: spec: Invalid value: "object": replicas should be greater than or equal to minReplicas
- run: kubectl patch ct my-new-cron-object --type=merge -p '{"spec":{"image":"other"}}'
  code: 1
  err: |
    The CronTab "my-new-cron-object" is invalid: spec.image: Invalid value: "object": image is immutable
- run: kubectl scale ct my-new-cron-object --replicas=5 && kubectl get ct my-new-cron-object -o jsonpath='{.spec.replicas}{"\n"}'
  out: |
    crontab.stable.example.com/my-new-cron-object scaled
    5
- run: kubectl patch ct my-new-cron-object --type=merge -p '{"status":{"replicas":2}}' --subresource=status
  out: |
    crontab.stable.example.com/my-new-cron-object patched
- run: kubectl get ct my-new-cron-object --subresource=scale -o jsonpath='{.status.replicas}{"\n"}'
  out: |
    2
- run: kubectl create -f wrong.yaml
  files:
    wrong.yaml: |
      apiVersion: stable.example.com/v1
      kind: CronTab
      metadata: {name: wrong}
      spec: {image2: x}
  code: 1
  err: |
    Error from server (BadRequest): error when creating "wrong.yaml": CronTab in version "v1" cannot be handled as a CronTab: strict decoding error: unknown field "spec.image2"
- run: kubectl create -f wrong.yaml --validate=false
  code: 1
  err: |
    The CronTab "wrong" is invalid:
    * spec.cronSpec: Required value
    * <nil>: Invalid value: "null": some validation rules were not checked because the object was invalid; correct the existing errors to complete validation
- run: kubectl create -f unknown.yaml --validate=warn
  files:
    unknown.yaml: |
      apiVersion: stable.example.com/v1
      kind: CronTab
      metadata: {name: pruned}
      spec: {cronSpec: '* * * * 5', someRandomField: 42}
  out: |
    crontab.stable.example.com/pruned created
  err: |
    Warning: unknown field "spec.someRandomField"
- run: kubectl get ct pruned -o jsonpath='{.spec}{"\n"}'
  out: |
    {"cronSpec":"* * * * 5","image":"my-awesome-cron-image","minReplicas":0,"replicas":1}
- run: kubectl apply --server-side --field-manager=one -f applied.yaml
  files:
    applied.yaml: |
      apiVersion: stable.example.com/v1
      kind: CronTab
      metadata: {name: applied}
      spec: {cronSpec: '* * * * 5', parts: [{name: a, size: 1}]}
  out: |
    crontab.stable.example.com/applied serverside-applied
- run: kubectl apply --server-side --field-manager=two -f conflict.yaml 2>&1 | head -n 1
  files:
    conflict.yaml: |
      apiVersion: stable.example.com/v1
      kind: CronTab
      metadata: {name: applied}
      spec: {parts: [{name: a, size: 2}]}
  out: |
    error: Apply failed with 1 conflict: conflict with "one": .spec.parts[name="a"].size
- run: kubectl apply --server-side --field-manager=two --force-conflicts -f conflict.yaml
  out: |
    crontab.stable.example.com/applied serverside-applied
- run: kubectl get ct applied -o jsonpath='{.spec.parts}{"\n"}'
  out: |
    [{"name":"a","size":2}]
- run: kubectl label ct applied tier=front && kubectl get ct -l tier=front -o name
  out: |
    crontab.stable.example.com/applied labeled
    crontab.stable.example.com/applied
- run: kubectl delete ct applied
  out: |
    crontab.stable.example.com "applied" deleted from default namespace
- run: kubectl create -f broken.yaml
  files:
    broken.yaml: |
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: as.example.com}
      spec:
        group: example.com
        scope: Cluster
        names: {plural: as, kind: A}
        versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {}}}}}]
  code: 1
  err: |
    The CustomResourceDefinition "as.example.com" is invalid: spec.validation.openAPIV3Schema.properties[spec].type: Required value: must not be empty for specified object fields
- run: |
    kubectl get ct --watch --output-watch-events --no-headers --field-selector metadata.name=pruned |
      while read -r event _; do echo $event; kubectl label ct pruned watched=yes --overwrite >/dev/null; done
  stop_after_lines: 2
  out: |
    ADDED
    MODIFIED
- about: The garbage collector follows owner references to custom objects.
  before: sed "s/UID/$(kubectl get ct my-new-cron-object -o jsonpath='{.metadata.uid}')/" owned.yaml | kubectl create -f -
  run: kubectl delete ct my-new-cron-object && kubectl wait --for=delete configmap/owned --timeout=60s >/dev/null; kubectl get configmap owned
  files:
    owned.yaml: |
      apiVersion: v1
      kind: ConfigMap
      metadata:
        name: owned
        ownerReferences: [{apiVersion: stable.example.com/v1, kind: CronTab, name: my-new-cron-object, uid: UID}]
  code: 1
  out: |
    crontab.stable.example.com "my-new-cron-object" deleted from default namespace
  err: |
    Error from server (NotFound): configmaps "owned" not found
- before: kubectl create namespace team && kubectl apply -n team -f cron.yaml
  run: kubectl delete namespace team --timeout=60s && kubectl get ct -A -o name
  out: |
    namespace "team" deleted
    crontab.stable.example.com/pruned
- run: kubectl delete crd crontabs.stable.example.com --timeout=60s
  out: |
    customresourcedefinition.apiextensions.k8s.io "crontabs.stable.example.com" deleted
- run: kubectl get crontabs 2>/dev/null
  code: 1
- run: kubectl api-resources --api-group=stable.example.com --no-headers
