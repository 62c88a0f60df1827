apiVersion: v1
kind: Service
metadata:
  name: {{ include "CHART_NAME.fullname" . }}
  labels: {{- include "CHART_NAME.labels" . | nindent 4 }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "CHART_NAME.selectorLabels" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.port }}
      targetPort: http
