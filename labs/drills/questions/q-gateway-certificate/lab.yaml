# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-gateway-certificate}
title: {en: HTTPS for a Gateway, ko: Gateway에 HTTPS 추가하기}
minutes: 7
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  gatewayController: {}
  images:
    shop/web: {serves: [{port: 8080, paths: {"*": {body: "welcome\n"}}}]}
variants:
  ns: {choice: [savings, loans, cards, insurance]}
  host: {choice: [account, secure, portal, online]}
  app: {choice: [balance, claims, statements, offers]}
  good: {integer: [1, 3]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment ${app} -n ${ns} --image=shop/web
  - kubectl: expose deployment ${app} -n ${ns} --port=80 --target-port=8080
  - node:
      name: controlplane
      command:
        - |
          set -e
          mkdir /tmp/keys
          cd /tmp/keys
          for n in 1 2 3; do
            name=${host}$n.example.com
            if [ $n = ${good} ]; then name=${host}.example.com; fi
            openssl ecparam -name prime256v1 -genkey -noout -out $n.key
            openssl req -x509 -new -key $n.key -subj /CN=$name -addext subjectAltName=DNS:$name -days 365 -out $n.crt
            kubectl create secret tls certificate-$n -n ${ns} --cert=$n.crt --key=$n.key
          done
          cat 1.crt 2.crt 3.crt > ca.crt
          kubectl create configmap trust -n ${ns} --from-file=ca.crt
          rm -r /tmp/keys
  - kubectl: |
      create -n ${ns} -f -
      apiVersion: gateway.networking.k8s.io/v1
      kind: Gateway
      metadata: {name: edge}
      spec: {gatewayClassName: nginx, listeners: [{name: http, protocol: HTTP, port: 80}]}
      ---
      apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: {name: ${app}}
      spec:
        parentRefs: [{name: edge, sectionName: http}]
        hostnames: [${host}.example.com]
        rules: [{backendRefs: [{name: ${app}, port: 80}]}]
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: client}
      spec:
        containers: [{name: client, image: curlimages/curl, command: [sleep, infinity], volumeMounts: [{name: trust, mountPath: /trust}]}]
        volumes: [{name: trust, configMap: {name: trust}}]
  - kubectl: wait --for=condition=Programmed gateway/edge -n ${ns}
  - kubectl: rollout status deployment -n ${ns}
tasks:
  - id: question
    title: {en: HTTPS for a Gateway, ko: Gateway에 HTTPS 추가하기}
    mayChange: ["Gateway/edge -n ${ns}", "HTTPRoute/${app} -n ${ns}"]
    checks:
      - id: certificate
        title: {en: The Gateway presents the host's certificate, ko: Gateway가 그 호스트의 인증서를 제시한다}
        points: 3
        eventually: 1m
        exec:
          in: &client pod/client -n ${ns}
          command: &request "curl -sS --cacert /trust/ca.crt --connect-to ::edge-nginx: https://${host}.example.com"
      - id: https
        title: {en: The application answers over HTTPS, ko: 애플리케이션이 HTTPS로 응답한다}
        points: 2
        after: [certificate]
        eventually: 20s
        exec: {in: *client, command: *request, output: {contains: welcome}}
      - id: http
        title: {en: It still answers over HTTP, ko: HTTP로도 여전히 응답한다}
        points: 1
        after: [certificate]
        reach: {from: *client, to: "http://edge-nginx/", host: "${host}.example.com", body: {contains: welcome}}
