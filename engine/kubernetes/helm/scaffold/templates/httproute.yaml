{{- $route := .Values.httpRoute }}
{{- if $route.enabled }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "CHART_NAME.fullname" . }}
  labels: {{- include "CHART_NAME.labels" . | nindent 4 }}
  {{- with $route.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- toYaml (pick $route "parentRefs" "hostnames") | nindent 2 }}
  rules:
    {{- range $route.rules }}
    - backendRefs:
        - name: {{ include "CHART_NAME.fullname" $ }}
          port: {{ $.Values.service.port }}
      {{- with . }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
    {{- end }}
{{- end }}
