# Compares: describe.

kubectl create -f - <<'END'
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: settings
    labels: {tier: front, app: web}
    annotations: {note: "two\nlines\n", long: "012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789", short: "yes"}
  data: {mode: fast, file: "a\tb\r\nsecond \e[1mline\n", greeting: 안녕}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: binary}, binaryData: {logo: AAEC}}
- {apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {password: hunter2}}
- {apiVersion: v1, kind: Secret, metadata: {name: empty}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}, imagePullSecrets: [{name: login}, {name: empty}]}
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000, description: Important}
- apiVersion: v1
  kind: Pod
  metadata: {name: full, labels: {app: full}}
  spec:
    serviceAccountName: robot
    priorityClassName: high
    securityContext: {seccompProfile: {type: RuntimeDefault}}
    nodeSelector: {kubernetes.io/os: linux}
    readinessGates: [{conditionType: example.com/ready}]
    tolerations: [{key: zone, value: a, effect: NoSchedule}, {key: gpu, operator: Exists}]
    topologySpreadConstraints:
    - {topologyKey: zone, maxSkew: 2, whenUnsatisfiable: ScheduleAnyway}
    - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: full}}}
    initContainers: [{name: prepare, image: busybox, command: [sh, -c, "echo one\necho two"], resources: {requests: {cpu: 300m}}}]
    containers:
    - name: web
      image: nginx
      ports: [{containerPort: 80, name: http}, {containerPort: 53, protocol: UDP, hostPort: 5353}]
      resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 128Mi}}
      livenessProbe: {tcpSocket: {port: http}, initialDelaySeconds: 3}
      readinessProbe: {httpGet: {path: "/?a=b c", port: 80}}
      startupProbe: {exec: {command: [sh, -c, "true"]}}
      envFrom: [{configMapRef: {name: absent, optional: true}}, {secretRef: {name: login}, prefix: DB_}]
      env:
      - {name: TEXT, value: "one\ntwo"}
      - {name: EMPTY}
      - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
      - {name: MEMORY, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
      - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
      - {name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}
      - {name: LOGO, valueFrom: {configMapKeyRef: {name: absent, key: logo, optional: true}}}
      volumeMounts: [{name: scratch, mountPath: /tmp/z, subPath: part}, {name: login, mountPath: /etc/login, readOnly: true}]
    volumes:
    - {name: scratch, emptyDir: {medium: Memory, sizeLimit: 1Mi}}
    - {name: login, secret: {secretName: login}}
    - {name: binary, configMap: {name: binary}}
    - {name: host, hostPath: {path: /tmp}}
    - {name: facts, downwardAPI: {items: [{path: name, fieldRef: {fieldPath: metadata.name}}]}}
    - {name: both, projected: {sources: [{secret: {name: login}}]}}
    - {name: data, persistentVolumeClaim: {claimName: data}}
- apiVersion: v1
  kind: Pod
  metadata: {name: crash}
  spec: {automountServiceAccountToken: false, containers: [{name: main, image: busybox, args: [sh, -c, exit 3]}]}
- apiVersion: v1
  kind: Pod
  metadata: {name: pending, finalizers: [example.com/keep]}
  spec:
    automountServiceAccountToken: false
    nodeSelector: {disk: none}
    containers: [{name: main, image: nginx, livenessProbe: {grpc: {port: 9000}}}]
    volumes:
    - {name: share, nfs: {server: files, path: /share}}
    - {name: disk, awsElasticBlockStore: {volumeID: vol-1, fsType: ext4}}
    - {name: inline, csi: {driver: example.com, volumeAttributes: {a: b, c: d}}}
    - name: own
      ephemeral:
        volumeClaimTemplate:
          metadata: {labels: {a: b, c: d}}
          spec: {accessModes: [ReadWriteOnce], storageClassName: slow, resources: {requests: {storage: 1Gi}}}
- apiVersion: v1
  kind: PersistentVolume
  metadata: {name: disk}
  spec: {capacity: {storage: 2Gi}, accessModes: [ReadOnlyMany, ReadWriteOnce], storageClassName: manual, hostPath: {path: /data}}
- apiVersion: v1
  kind: PersistentVolume
  metadata: {name: local}
  spec:
    capacity: {storage: 1Gi}
    accessModes: [ReadWriteOncePod]
    local: {path: /mnt}
    nodeAffinity:
      required: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a, b]}, {key: ssd, operator: Exists}]}]}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: data}
  spec: {accessModes: [ReadWriteOnce], storageClassName: manual, resources: {requests: {storage: 1Gi}}}
- apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata: {name: slow}
  provisioner: example.com/slow
  parameters: {type: hdd, iops: "10"}
  mountOptions: [debug]
  allowVolumeExpansion: true
  volumeBindingMode: WaitForFirstConsumer
  allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a, b]}]}]
END

# The template that all controllers use.
pods() { echo "{metadata: {labels: {app: $1}}, spec: {restartPolicy: ${2:-Always}, containers: [{name: main, image: ${3:-nginx}}]}}"; }
kubectl create -f - <<END
apiVersion: v1
kind: List
items:
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: web}
  spec: {replicas: 4, selector: {matchLabels: {app: web}}, template: $(pods web)}
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: idle}
  spec:
    replicas: 0
    strategy: {type: Recreate}
    selector: {matchExpressions: [{key: app, operator: In, values: [idle, other]}]}
    template:
      metadata: {labels: {app: idle, tier: back}, annotations: {a: b}}
      spec:
        serviceAccountName: robot
        priorityClassName: high
        tolerations: [{operator: Exists}]
        initContainers: [{name: first, image: busybox}]
        containers: [{name: main, image: nginx, ports: [{containerPort: 80}], env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}]
        volumes: [{name: scratch, emptyDir: {}}]
- {apiVersion: v1, kind: ReplicationController, metadata: {name: old}, spec: {replicas: 1, template: $(pods old)}}
- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}}, template: $(pods agent)}}
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: db}
  spec:
    selector: {matchLabels: {app: db}}
    template: $(pods db)
    volumeClaimTemplates:
    - {metadata: {name: files, labels: {a: b, c: d}}, spec: {accessModes: [ReadWriteOnce], storageClassName: slow, resources: {requests: {storage: 1Gi}}}}
- apiVersion: batch/v1
  kind: Job
  metadata: {name: once}
  spec: {completions: 2, completionMode: Indexed, activeDeadlineSeconds: 600, template: $(pods once Never busybox)}
- apiVersion: batch/v1
  kind: CronJob
  metadata: {name: nightly}
  spec: {schedule: "0 3 * * *", startingDeadlineSeconds: 60, jobTemplate: {spec: {template: $(pods nightly Never busybox)}}}
- apiVersion: v1
  kind: Service
  metadata: {name: web}
  spec: {type: NodePort, selector: {app: web}, ports: [{name: http, port: 80, nodePort: 30080}, {name: admin, port: 81, targetPort: admin, nodePort: 30081}]}
- {apiVersion: v1, kind: Service, metadata: {name: headless}, spec: {clusterIP: None, selector: {app: old}}}
- {apiVersion: v1, kind: Service, metadata: {name: outside}, spec: {type: ExternalName, externalName: example.com}}
- {apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: edge}, spec: {controller: example.com/edge, parameters: {kind: Settings, name: one}}}
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: shop}
  spec:
    ingressClassName: edge
    tls: [{hosts: [shop.example], secretName: login}, {hosts: [b.example]}]
    rules:
    - host: shop.example
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
        - {path: /old, pathType: Exact, backend: {service: {name: absent, port: {name: http}}}}
    - http: {paths: [{path: /icons, pathType: Prefix, backend: {resource: {kind: Bucket, name: icons}}}]}
- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: plain}, spec: {defaultBackend: {service: {name: web, port: {name: http}}}}}
- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny}, spec: {podSelector: {}}}
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata: {name: allow}
  spec:
    podSelector: {matchLabels: {app: db}}
    ingress:
    - {from: [{podSelector: {matchLabels: {app: web}}, namespaceSelector: {}}, {ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}], ports: [{port: 80, endPort: 90}]}
    - {}
    egress: [{ports: [{port: 53, protocol: UDP}, {protocol: TCP}]}]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata: {name: reader}
  rules:
  - {apiGroups: ["", apps], resources: [pods, deployments/scale], verbs: [get, list]}
  - {apiGroups: [""], resources: [pods], verbs: [watch, get]}
  - {apiGroups: [""], resources: [secrets], resourceNames: [login, other], verbs: [get]}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata: {name: reader}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
  subjects: [{kind: User, name: student}, {kind: ServiceAccount, name: robot, namespace: default}]
- {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {minAvailable: 50%, selector: {matchLabels: {app: web}}}}
- apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  metadata: {name: idle}
  spec:
    scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: idle}
    maxReplicas: 5
    behavior: {scaleDown: {stabilizationWindowSeconds: 60}}
    metrics:
    - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}
    - {type: ContainerResource, containerResource: {name: memory, container: main, target: {type: AverageValue, averageValue: 1Gi}}}
    - {type: Pods, pods: {metric: {name: requests}, target: {type: AverageValue, averageValue: "10"}}}
    - {type: External, external: {metric: {name: queue}, target: {type: Value, value: "30"}}}
    - {type: Object, object: {metric: {name: hits}, describedObject: {kind: Service, name: web}, target: {type: AverageValue, averageValue: 2k}}}
- {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
- {apiVersion: v1, kind: ResourceQuota, metadata: {name: all, namespace: shop}, spec: {hard: {pods: "5", requests.memory: 1Gi}, scopes: [NotTerminating, NotBestEffort]}}
- {apiVersion: v1, kind: LimitRange, metadata: {name: sizes, namespace: shop}, spec: {limits: [{type: Container, min: {cpu: 10m}, max: {cpu: "1"}}, {type: Pod, max: {memory: 1Gi}}]}}
- apiVersion: certificates.k8s.io/v1
  kind: CertificateSigningRequest
  metadata: {name: student}
  spec:
    signerName: example.com/signer
    expirationSeconds: 86400
    usages: [client auth]
    request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlJQk96Q0I0d0lCQURCSk1SQXdEZ1lEVlFRRERBZHpkSFZrWlc1ME1Rd3dDZ1lEVlFRS0RBTmtaWFl4RERBSwpCZ05WQkFvTUEyOXdjekVNTUFvR0ExVUVDd3dEZDJWaU1Rc3dDUVlEVlFRR0V3SkxVakJaTUJNR0J5cUdTTTQ5CkFnRUdDQ3FHU000OUF3RUhBMElBQk5tZ01qWEF0cUJXck94czZwNWhJSUdPTnNhWFRJME9FNTJjZ2VkY0ExeE8KQlBCN0FDMUJmYWJudDdxemEzeE84SXZweVBFb1pRdlI4Wmlhc0FLQUhwT2dPREEyQmdrcWhraUc5dzBCQ1E0eApLVEFuTUNVR0ExVWRFUVFlTUJ5Q0NXRXVaWGhoYlhCc1pZSUpZaTVsZUdGdGNHeGxod1FLQUFBQk1Bb0dDQ3FHClNNNDlCQU1DQTBjQU1FUUNJQksyYTFsYmVsaUFGOEpWTlJuT2JzQUMvUWlZZjQyblBYa2RHbEJxem4yWEFpQTMKTlBWL0Y4RDgzV2RGSC9tT0thL1J1RDBOR0s0RDFLb0pSdkNlbnVFb2ZnPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: menus.example.com}
  spec:
    group: example.com
    scope: Namespaced
    names: {plural: menus, kind: Menu}
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
END
advance 60s
kubectl create -f - <<'END'
---
{apiVersion: example.com/v1, kind: Menu, metadata: {name: lunch}, spec: {baseUrl: x, dishes: [{name: soup, price: 2.5}, {name: rice}], grid: [[1, 2]], open: true, side-note: {}}}
END
# A new revision, so that the Deployment has an old ReplicaSet.
kubectl set image deployment/web main=nginx:1.27
advance 60s

# Before 1.36, events are also shown for several objects.
since 34 kubectl describe pod full
kubectl describe pod crash
kubectl describe pod/pending
since 34 kubectl describe pods -l app=web --show-events=false
since 34 kubectl describe pod web- --show-events=false
since 36 kubectl describe pods -l app=web
kubectl describe deployment web
kubectl describe deploy idle
echo '{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}}' > web.json
kubectl describe -f web.json
kubectl describe rs -l app=web --show-events
if $THOROUGH; then
  kubectl describe rs idle --show-events
  kubectl describe rc old
fi
since 34 kubectl describe ds agent
kubectl describe sts db
kubectl describe job once
kubectl describe cronjob nightly
kubectl describe hpa idle
kubectl describe horizontalpodautoscalers.v1.autoscaling idle
kubectl describe pdb web
kubectl describe priorityclass high
kubectl describe nodes --show-events
since 31 kubectl describe service web
if $THOROUGH; then
  kubectl describe svc headless outside kubernetes --show-events
  kubectl describe endpoints web headless --show-events
  kubectl describe endpointslices --show-events
  since 34 kubectl describe servicecidr kubernetes
  since 34 kubectl describe ipaddresses --show-events
  kubectl describe ingress shop
  kubectl describe ingress plain
  kubectl describe ingressclass edge
  kubectl describe networkpolicy deny
fi
since 32 kubectl describe netpol allow
TZ=Asia/Seoul kubectl describe netpol/deny job/once --show-events
since 34 kubectl describe configmap settings
kubectl describe cm binary
kubectl describe secret login
kubectl describe sa robot
kubectl describe pv disk
if $THOROUGH; then
  kubectl describe pv local
  kubectl describe pvc data
  kubectl describe pvc --show-events
  kubectl describe storageclass --show-events
  kubectl describe csinodes --show-events
fi
kubectl describe role reader
kubectl describe rolebinding reader
kubectl describe clusterrole cluster-admin admin system:discovery system:kube-scheduler
kubectl describe clusterrolebinding cluster-admin
kubectl describe csr student
kubectl certificate deny student
kubectl describe csr student
kubectl describe namespace shop
kubectl describe ns default
kubectl describe quota -n shop
kubectl describe limits -A
kubectl describe menu lunch
kubectl describe lease -n kube-node-lease --chunk-size=1 --show-events
kubectl describe cm,secret -l tier=none

kubectl delete pod pending --wait=false
kubectl delete pvc data --wait=false
kubectl describe pod/pending pvc/data --show-events

# Mistakes.
kubectl describe
kubectl describe pod absent
if $THOROUGH; then
  kubectl describe pod absent -n nowhere
  kubectl describe secret login absent gone
  kubectl describe secret/login secret/absent
  kubectl describe podz
  kubectl describe pods -n shop
  kubectl describe menus -A -l a=b
  kubectl describe pod full -A
  kubectl describe pod full -o yaml
  kubectl describe pods -l 'a b'
fi
sed 's/"name": "web"/"name": "absent"/' web.json | kubectl describe -f -
