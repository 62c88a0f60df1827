# Whether each field of a pod has its effect. The fidelity page is generated from this list.
#
# `containers` stands for all three lists of containers, and `securityContext` for the pod's and a container's.
# `*Probe` is any probe, and `=VALUE` limits an entry to one value.

complete: >-
  activeDeadlineSeconds affinity automountServiceAccountToken containers dnsConfig dnsPolicy enableServiceLinks
  ephemeralContainers hostAliases hostNetwork hostname hostnameOverride initContainers nodeName nodeSelector os overhead
  preemptionPolicy priority priorityClassName readinessGates restartPolicy schedulerName schedulingGates securityContext
  serviceAccount serviceAccountName subdomain terminationGracePeriodSeconds tolerations topologySpreadConstraints volumes
  containers.args containers.command containers.envFrom containers.image containers.imagePullPolicy containers.name
  containers.ports containers.resizePolicy containers.restartPolicy containers.securityContext containers.stdin
  containers.stdinOnce containers.terminationMessagePath containers.terminationMessagePolicy containers.tty
  containers.workingDir
  securityContext.readOnlyRootFilesystem securityContext.runAsNonRoot securityContext.supplementalGroups
  volumes.configMap volumes.downwardAPI volumes.ephemeral volumes.name volumes.persistentVolumeClaim volumes.secret

# The API server warns when a pod or a template has one of these fields.
warned:
  - fields: [hostUsers=false, securityContext.procMount=Unmasked]
    en: There is no kernel, so user ids are not mapped and `/proc` has no masks.
    ko: 커널이 없으므로 사용자 ID를 매핑하지 않고 `/proc`도 마스킹하지 않습니다.
  - fields: [hostPID=true]
    en: "`ps` shows the node's processes only after `chroot /host`."
    ko: "`ps`는 `chroot /host`를 실행한 뒤에만 노드의 프로세스를 보여 줍니다."
  - fields: [setHostnameAsFQDN=true]
    en: The host name stays the short name.
    ko: 호스트 이름은 짧은 이름으로 유지됩니다.
  - fields: [runtimeClassName]
    en: The class sets the overhead and the placement, but every pod has the same runtime.
    ko: 클래스의 오버헤드와 배치 설정은 적용되지만, 모든 Pod가 같은 런타임을 사용합니다.
  - fields: [resources.limits]
    en: The limit applies to each container, not to their sum.
    ko: 제한은 컨테이너의 합계가 아니라 각 컨테이너에 적용됩니다.
  - fields: [shareProcessNamespace=true]
    en: Containers see and signal each other's processes, but a server has no workers, and `/proc/PID/root` is missing.
    ko: 컨테이너끼리 프로세스를 보고 시그널을 보낼 수 있지만, 서버에 워커 프로세스가 없고 `/proc/PID/root`도 없습니다.
  - fields: [resourceClaims]
    en: No devices are allocated, and no claims are created from templates.
    ko: 디바이스를 할당하지 않으며, 템플릿에서 클레임을 만들지도 않습니다.
  - fields:
      - securityContext.appArmorProfile.type=Localhost
      - securityContext.seLinuxOptions.level
      - securityContext.seLinuxOptions.type
      - securityContext.seccompProfile.type=Localhost
    en: There is no kernel that could enforce the profile or the label.
    ko: 프로파일이나 레이블을 적용할 커널이 없습니다.
  - fields: [securityContext.sysctls]
    en: Parameters are checked and appear in `/proc/sys`, but they change no behavior.
    ko: 파라미터를 검사하고 `/proc/sys`에 표시하지만, 동작은 달라지지 않습니다.
  - fields: [containers.restartPolicyRules.action=RestartAllContainers]
    en: Only the container that has exited is restarted.
    ko: 종료된 컨테이너만 다시 시작합니다.
  - fields: [containers.*Probe.terminationGracePeriodSeconds]
    en: The pod's grace period applies.
    ko: Pod의 유예 시간이 적용됩니다.
  - fields: [containers.*Probe.tcpSocket.host]
    en: The probe connects to the pod's address.
    ko: 프로브는 Pod의 주소로 연결합니다.
  - fields: [containers.lifecycle.postStart.tcpSocket, containers.lifecycle.preStop.tcpSocket]
    en: The hook succeeds. In Kubernetes, it fails.
    ko: 훅이 성공합니다. 쿠버네티스에서는 실패합니다.
  - fields: [containers.env.valueFrom.fileKeyRef]
    en: The variable is empty.
    ko: 변수의 값이 비어 있습니다.
  - fields: [containers.volumeDevices]
    en: No block device appears in the container.
    ko: 컨테이너에 블록 디바이스가 나타나지 않습니다.
  - fields: [volumes.image]
    en: The volume has only the files that the catalogue declares for the image.
    ko: 볼륨에는 카탈로그가 그 이미지에 선언한 파일만 있습니다.
  - fields: [volumes.projected.sources.clusterTrustBundle, volumes.projected.sources.podCertificate]
    en: The file is not written.
    ko: 파일을 만들지 않습니다.

# These cause no warning: the difference does not mislead, or the kubelet reports it in an event.
partial:
  - fields:
      - securityContext.runAsUser
      - securityContext.runAsGroup
      - securityContext.fsGroup
      - securityContext.fsGroupChangePolicy
      - securityContext.supplementalGroupsPolicy
    en: Processes have the user and the groups, and an image can need root. Files have no owner.
    ko: 프로세스에는 사용자와 그룹이 적용되고, 이미지가 root를 요구할 수도 있습니다. 파일에는 소유자가 없습니다.
  - fields:
      - securityContext.capabilities
      - securityContext.privileged
      - securityContext.allowPrivilegeEscalation
      - securityContext.seLinuxChangePolicy
      - securityContext.windowsOptions
    en: Admission checks them, and `privileged` allows `sysctl -w`. There are no devices or setuid programs.
    ko: 어드미션에서 검사하고, `privileged`는 `sysctl -w`를 허용합니다. 디바이스와 setuid 프로그램은 없습니다.
  - fields: [containers.targetContainerName]
    en: The container sees and signals the target's processes, but `/proc/1/root` is missing.
    ko: 대상 컨테이너의 프로세스를 보고 시그널을 보낼 수 있지만, `/proc/1/root`는 없습니다.
  - fields: [hostIPC]
    en: No program uses IPC.
    ko: IPC를 사용하는 프로그램이 없습니다.
  - fields: [imagePullSecrets]
    en: A missing Secret is reported. No registry asks for credentials.
    ko: Secret이 없으면 알려 줍니다. 자격 증명을 요구하는 레지스트리는 없습니다.
  - fields: [containers.resources]
    en: A CPU limit slows nothing down. The memory limit is compared with the usage that the image declares.
    ko: CPU 제한이 실행을 느리게 하지는 않습니다. 메모리 제한은 이미지가 선언한 사용량과 비교합니다.
  - fields: [containers.*Probe.httpGet.httpHeaders, containers.*Probe.httpGet.scheme, containers.*Probe.grpc.service]
    en: The answer depends only on the port and the path.
    ko: 응답은 포트와 경로에 따라서만 달라집니다.
  - fields: [containers.volumeMounts.mountPropagation, containers.volumeMounts.recursiveReadOnly]
    en: Containers cannot mount file systems.
    ko: 컨테이너는 파일 시스템을 마운트할 수 없습니다.
  - fields: [volumes.emptyDir.medium, volumes.emptyDir.sizeLimit]
    en: A volume holds at most 64 MiB, so a higher limit is never reached. There are no huge pages.
    ko: 볼륨에는 64MiB까지만 담을 수 있어서 그보다 큰 제한에는 도달하지 않습니다. huge page는 없습니다.
  - fields: [volumes.hostPath]
    en: "`/dev`, `/proc`, `/sys` and other system paths of a node are empty."
    ko: 노드의 `/dev`, `/proc`, `/sys` 같은 시스템 경로는 비어 있습니다.
  - fields: [volumes.csi, volumes.nfs, volumes.iscsi, volumes.fc, volumes.flexVolume]
    en: The volume is a directory of the node, and an event says so. A CSI driver needs its CSIDriver object.
    ko: 볼륨은 노드의 디렉터리이며, 이벤트로 이를 알려 줍니다. CSI 드라이버에는 CSIDriver 오브젝트가 필요합니다.

# Kubernetes 1.36 drops these fields by default, has removed their drivers, or passes them to a CSI driver.
gone: >-
  schedulingGroup volumes.awsElasticBlockStore volumes.azureDisk volumes.azureFile volumes.cephfs volumes.cinder
  volumes.flocker volumes.gcePersistentDisk volumes.gitRepo volumes.glusterfs volumes.photonPersistentDisk
  volumes.portworxVolume volumes.quobyte volumes.rbd volumes.scaleIO volumes.storageos volumes.vsphereVolume
