# The names of the pods. Nodes must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "themis.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "themis.selector" . | nindent 4 }}
  ports:
    - {name: https, port: 8080}
    - {name: peer, port: 9080}
---
# The address for clients. It leads only to ready pods.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "themis.labels" . | nindent 4 }}
spec:
  selector: {{- include "themis.selector" . | nindent 4 }}
  ports:
    - {name: https, port: 8080}
