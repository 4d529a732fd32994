{{- define "themis.selector" -}}
app.kubernetes.io/name: themis
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: node
{{- end }}

{{- define "themis.labels" -}}
app.kubernetes.io/name: themis
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* Each pod has a stable name in this domain. */}}
{{- define "themis.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "themis.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "themis.container" -}}
{{- $repository := required "image.repository: build deploy/Dockerfile, push the image, and name it here" .Values.image.repository -}}
image: "{{ $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "themis.toolResources" -}}
resources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 256Mi}
{{- end }}

{{/* The settings that the chart decides. Kubernetes expands $(POD). */}}
{{- define "themis.fixedSettings" -}}
{{- $domain := include "themis.domain" . -}}
node.id: $(POD)
node.cluster: {{ quote .Values.clusterName }}
node.data_dir: /var/lib/themis/data
node.processes: {{ .Values.processes }}
http.port: 8080
http.advertise: https://$(POD).{{ $domain }}:8080
peer.port: 9080
peer.advertise: $(POD).{{ $domain }}:9080
peer.tls_cert: /run/themis/tls/$(POD).pem
peer.tls_key: /run/themis/tls/$(POD)-key.pem
peer.tls_ca: /run/themis/tls/ca.pem
cluster.secret_file: /run/themis/cluster/cluster-secret
cluster.admin_password_file: /run/themis/cluster/admin-password
cluster.seeds:
{{- range until (int (min 3 .Values.nodes)) }}
  - {{ $.Release.Name }}-{{ . }}.{{ $domain }}:9080
{{- end }}
{{- if .Values.secrets.encryption }}
encryption.key_file: /run/themis/encryption/master-key
{{- end }}
{{- if .Values.secrets.backup }}
backup.key_file: /run/themis/backup/backup-key
{{- end }}
{{- if and .Values.backup.s3 .Values.backup.claim }}
{{- fail "backup.s3 and backup.claim are both set; choose one" }}
{{- else if or .Values.backup.s3 .Values.backup.claim }}
{{- if and .Values.secrets.encryption (not .Values.secrets.backup) }}
{{- fail "secrets.backup: an encrypted cluster needs a key for its backups" }}
{{- end }}
backup.destination: {{ .Values.backup.s3 | default "/var/backups/themis" | quote }}
{{- end }}
{{- end }}

{{/* All settings as variables, so that `kubectl exec` sees them, and a change restarts the pods. */}}
{{- define "themis.settings" -}}
{{- $fixed := include "themis.fixedSettings" . | fromYaml }}
{{- $settings := dict "http.host" "0.0.0.0" "peer.host" "0.0.0.0" "node.rack" "zone-$(ZONE)" "limits.drain_timeout_s" 20 }}
{{- range $section, $values := .Values.settings }}
{{- range $key, $value := $values }}
{{- $name := printf "%s.%s" $section $key }}
{{- if hasKey $fixed $name }}
{{- fail (printf "settings.%s: the chart sets it; remove it" $name) }}
{{- end }}
{{- $_ := set $settings $name $value }}
{{- end }}
{{- end }}
{{- range $name, $value := merge $settings $fixed }}
- name: THEMIS_{{ $name | replace "." "_" | upper }}
  {{- if kindIs "slice" $value }}
  value: {{ join "," $value | quote }}
  {{- else }}
  value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
  {{- end }}
{{- end }}
{{- end }}
