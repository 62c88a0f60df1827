# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-ingress-certificate}
title: {en: HTTPS for an Ingress, ko: Ingress에 HTTPS 추가하기}
minutes: 6
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  ingressController: {}
  images:
    shop/web: {serves: [{port: 8080, paths: {"*": {body: "welcome\n"}}}]}
variants:
  ns: {choice: [florist, tailor, optician, grocer]}
  host: {choice: [order, store, buy, market]}
  app: {choice: [basket, checkout, coupons, counter]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment ${app} -n ${ns} --image=shop/web
  - kubectl: expose deployment ${app} -n ${ns} --port=80 --target-port=8080
  - kubectl: create ingress ${app} -n ${ns} --class=nginx --rule='${host}.example.com/*=${app}:80'
  # The client also trusts the fixed certificate of release 0.2.0, because submitted work may contain a copy of it.
  - node:
      name: controlplane
      command:
        - |
          set -e
          mkdir /root/tls
          cd /root/tls
          openssl ecparam -name prime256v1 -genkey -noout -out ${host}.key
          openssl req -x509 -new -key ${host}.key -subj '/CN=*.example.com' -addext 'subjectAltName=DNS:*.example.com' -days 365 -out ${host}.crt
          kubectl create configmap trust -n ${ns} --from-literal=ca.crt="$(cat ${host}.crt)
          -----BEGIN CERTIFICATE-----
          MIIBOzCB46ADAgECAgEBMAoGCCqGSM49BAMCMBgxFjAUBgNVBAMMDSouZXhhbXBs
          ZS5jb20wIBcNMjAwMTAxMDAwMDAwWhgPMjEyMDAxMDEwMDAwMDBaMBgxFjAUBgNV
          BAMMDSouZXhhbXBsZS5jb20wWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAARdu0vJ
          hz9ARz1R8cWb69SOAQyfoydwe/XKSBOd1UdrkQ3LaVIB9fRUueeDzN69srYqFrB0
          pnT8fN/tLxvprPPfoxwwGjAYBgNVHREEETAPgg0qLmV4YW1wbGUuY29tMAoGCCqG
          SM49BAMCA0cAMEQCICKKP4RAqUmVPFz4LGxuffCYH2+ul5771/0vmNGu3aHUAiBn
          Y3y292XVY1LzgeMacqm6O9HxoIVcYzZW8DcfrZRl9g==
          -----END CERTIFICATE-----"
  - kubectl: |
      create -n ${ns} -f -
      apiVersion: v1
      kind: Pod
      metadata: {name: client}
      spec:
        containers: [{name: client, image: curlimages/curl, command: [sleep, infinity], volumeMounts: [{name: trust, mountPath: /trust}]}]
        volumes: [{name: trust, configMap: {name: trust}}]
  - kubectl: rollout status deployment -n ${ns}
tasks:
  - id: question
    title: {en: HTTPS for an Ingress, ko: Ingress에 HTTPS 추가하기}
    mayChange: ["ingress/${app} -n ${ns}"]
    checks:
      - id: secret
        title: {en: The TLS Secret exists, ko: TLS Secret이 있다}
        points: 2
        has: {of: "secret/${host}-tls -n ${ns}", fields: {type: kubernetes.io/tls}}
      - id: https
        title: {en: "The application answers over HTTPS, with this certificate", ko: 애플리케이션이 이 인증서로 HTTPS 요청에 응답한다}
        points: 4
        eventually: 1m
        all:
          - has:
              of: ingress/${app} -n ${ns}
              fields: {spec: {tls: [{secretName: "${host}-tls", hosts: {$oneOf: [["${host}.example.com"], ["*.example.com"], null]}}]}}
          - exec:
              in: pod/client -n ${ns}
              command: "curl -sS --cacert /trust/ca.crt --connect-to ::ingress-nginx-controller.ingress-nginx: https://${host}.example.com"
              output: {contains: welcome}
