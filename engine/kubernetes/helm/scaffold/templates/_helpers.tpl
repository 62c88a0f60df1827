{{/* A file whose name starts with an underscore produces no object. It defines templates for the other files. */}}

{{- define "CHART_NAME.name" -}}
{{ .Values.nameOverride | default .Chart.Name }}
{{- end }}

{{/* The name of the objects. The name of a Service can have at most 63 characters. */}}
{{- define "CHART_NAME.fullname" -}}
{{- $chart := include "CHART_NAME.name" . }}
{{- $name := contains $chart .Release.Name | ternary .Release.Name (print .Release.Name "-" $chart) }}
{{- .Values.fullnameOverride | default $name | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- define "CHART_NAME.serviceAccountName" -}}
{{- $unnamed := ternary (include "CHART_NAME.fullname" .) "default" .Values.serviceAccount.create }}
{{- .Values.serviceAccount.name | default $unnamed }}
{{- end }}

{{/* The selector of a Deployment cannot change, so these labels contain no version. */}}
{{- define "CHART_NAME.selectorLabels" -}}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/name: {{ include "CHART_NAME.name" . }}
{{- end }}

{{- define "CHART_NAME.labels" -}}
{{ include "CHART_NAME.selectorLabels" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ quote .Chart.AppVersion }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end }}
