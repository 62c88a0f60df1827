apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
spec:
  replicas: {{ .Values.replicaCount }}
  selector:
    matchLabels:
      app: {{ .Release.Name }}-web
  template:
    metadata:
      labels:
        app: {{ .Release.Name }}-web
      annotations:
        # A new page changes this checksum, so the Deployment replaces its Pods.
        checksum/page: {{ include (print .Template.BasePath "/page.yaml") . | sha256sum }}
    spec:
      containers:
        - name: web
          image: httpd:{{ .Chart.AppVersion }}
          ports:
            - containerPort: 80
          {{- if .Values.redis.enabled }}
          env:
            - name: REDIS_ADDRESS
              value: {{ .Release.Name }}-redis:{{ .Values.redis.port }}
          {{- end }}
          volumeMounts:
            - name: page
              mountPath: /usr/local/apache2/htdocs
      volumes:
        - name: page
          configMap:
            name: {{ .Release.Name }}-page
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-web
spec:
  type: {{ .Values.service.type }}
  selector:
    app: {{ .Release.Name }}-web
  ports:
    - port: 80
