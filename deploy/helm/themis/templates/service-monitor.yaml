{{- /* `helm upgrade --reuse-values` leaves out the values that the previous chart lacked. */}}
{{- if (.Values.serviceMonitor).enabled }}
{{- $monitor := .Values.serviceMonitor }}
{{- $token := required "serviceMonitor.tokenSecret: the metrics need a token; name the Secret that has it" $monitor.tokenSecret }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ merge (include "themis.labels" . | fromYaml) ($monitor.labels | default dict) | toJson }}
spec:
  # The alerts in deploy/prometheus select the job "themis".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "themis.selector" . | nindent 6 }}
  endpoints:
    {{- range until (int .Values.processes) }}
    - port: https{{ if . }}-{{ add1 . }}{{ end }}
      scheme: https
      interval: {{ $monitor.interval | default "15s" }}
      authorization:
        credentials: {name: {{ quote $token }}, key: token}
      tlsConfig:
        serverName: {{ $.Release.Name }}.{{ $.Release.Namespace }}.svc
        ca:
          secret: {name: {{ quote $.Values.secrets.ca }}, key: ca.pem}
    {{- end }}
{{- end }}
