apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "themis.labels" . | nindent 4 }}
spec:
  # Any two pods may hold the majority of some shard.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "themis.selector" . | nindent 6 }}
