# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The controller manager mounts the wrong directory
  ko: 엉뚱한 디렉터리를 마운트한 컨트롤러 매니저
topic: control-plane
level: 2
order: 21
break:
  - node: {name: master, command: ["sed -i 's,path: /etc/kubernetes/pki$,path: /etc/kubernetes/certs,' /etc/kubernetes/manifests/kube-controller-manager.yaml"]}
  - wait: 5s
  - delete: {kind: Pod, labelSelector: app=canary}
repair:
  - node: {name: master, command: ["sed -i s,/etc/kubernetes/certs,/etc/kubernetes/pki, /etc/kubernetes/manifests/kube-controller-manager.yaml"]}
  - wait: 30s
hints:
  - en: The pods are gone, and nothing replaces them. Read the log of the component that should.
    ko: Pod가 사라졌는데 다시 만들어지지 않습니다. 그 일을 맡은 컴포넌트의 로그를 읽어 보세요.
  - en: The file in the error exists on `master`. A container sees only what its volumes give it, so follow the mount to its `hostPath`.
    ko: 오류에 나온 파일은 `master`에 있습니다. 컨테이너에는 볼륨으로 받은 파일만 보이므로, 마운트에서 `hostPath`까지 따라가 보세요.
explanation:
  en: The volume `k8s-certs` had the path `/etc/kubernetes/certs`. Because of the type `DirectoryOrCreate`, the kubelet created an empty directory instead of reporting an error, and the controller manager found no certificates in it. Change the `hostPath` back to `/etc/kubernetes/pki`.
  ko: 볼륨 `k8s-certs`의 경로가 `/etc/kubernetes/certs`였습니다. 타입이 `DirectoryOrCreate`여서 kubelet은 오류를 내지 않고 빈 디렉터리를 만들었고, 컨트롤러 매니저는 그 안에서 인증서를 찾지 못했습니다. `hostPath`를 `/etc/kubernetes/pki`로 되돌리면 됩니다.
find:
  - kubectl logs kube-controller-manager-master -n kube-system
  - "labkit node master -- grep -i path: /etc/kubernetes/manifests/kube-controller-manager.yaml"
