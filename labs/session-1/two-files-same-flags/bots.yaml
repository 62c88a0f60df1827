apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Pod
    metadata: {name: price-bot}
    spec:
      containers: &bot
        - name: bot
          image: curlimages/curl
          # Without a token, the API server responds with 401.
          command:
            - sh
            - -c
            - >-
              while true; do
              TOKEN=$(cat /var/run/secrets/kubernetes.io/serviceaccount/token 2>/dev/null);
              curl -sk -o /dev/null -A "$HOSTNAME" -H "Authorization: Bearer $TOKEN" https://10.0.0.1:6443/api/v1/namespaces/default/services;
              sleep 5;
              done
  - apiVersion: v1
    kind: Pod
    metadata: {name: review-bot}
    spec: {automountServiceAccountToken: false, containers: *bot}
  - apiVersion: v1
    kind: Pod
    metadata: {name: stock-bot}
    spec: {containers: *bot}
