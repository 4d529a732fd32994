# The names of the pods. Nodes must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "themis.labels" . | nindent 4 }}
    app.kubernetes.io/component: node
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "themis.selector" . | nindent 4 }}
  ports:
    - {name: https, port: 8080}
    {{- range untilStep 1 (int .Values.processes) 1 }}
    - {name: https-{{ add1 . }}, port: {{ add 8080 . }}}
    {{- end }}
    - {name: peer, port: 9080}
---
# The address for clients. It leads only to ready pods.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "themis.labels" . | nindent 4 }}
  {{- with (.Values.service).annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- /* Naming the default would undo a type that was set by hand. */}}
  {{- if ne ((.Values.service).type | default "ClusterIP") "ClusterIP" }}
  type: {{ .Values.service.type }}
  {{- end }}
  selector: {{- include "themis.selector" . | nindent 4 }}
  ports:
    - {name: https, port: 8080}
    {{- with (.Values.settings.postgres).port }}
    - {name: postgres, port: {{ int . }}}
    {{- end }}
