apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-page
data:
  index.html: |
    {{- printf "<h1>%v</h1>" .Values.greeting | nindent 4 }}
