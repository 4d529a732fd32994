{{- $name := printf "%s-init" .Release.Name }}
{{- $isDue := or .Release.IsInstall (eq (toString .Values.init) "always") }}
{{- if and .Values.init (not $isDue) }}
{{- range (lookup "batch/v1" "Job" .Release.Namespace "").items }}
{{- if and (regexMatch (printf "^%s(-[0-9]+)?$" $name) .metadata.name) (not (.status).succeeded) }}
{{- $isDue = true }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.init $isDue (not .Values.maintenance) }}
# This is not a hook: `helm install --wait` runs hooks after the pods are ready, and they wait for this Job.
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so each attempt has its own name.
  name: {{ $name }}{{ if .Release.IsUpgrade }}-{{ .Release.Revision }}{{ end }}
  labels: {{- include "themis.labels" . | nindent 4 }}
spec:
  template:
    metadata:
      labels: {{- include "themis.labels" . | nindent 8 }}
    spec:
      {{- include "themis.pod" . | nindent 6 }}
      restartPolicy: OnFailure
      containers:
        - name: init
          {{- include "themis.container" . | nindent 10 }}
          {{- include "themis.toolResources" . | nindent 10 }}
          command:
            - themis-admin
            - init
            - --endpoint=https://{{ .Release.Name }}-0.{{ include "themis.domain" . }}:8080
            - --ca=/run/themis/ca/ca.pem
            - --secret-file=/run/themis/cluster/cluster-secret
          volumeMounts:
            - {name: ca, mountPath: /run/themis/ca, readOnly: true}
            - {name: cluster, mountPath: /run/themis/cluster, readOnly: true}
      volumes:
        - name: ca
          secret:
            secretName: {{ quote .Values.secrets.ca }}
            items: [{key: ca.pem, path: ca.pem}]
        - name: cluster
          secret:
            secretName: {{ quote .Values.secrets.cluster }}
            items: [{key: cluster-secret, path: cluster-secret}]
{{- end }}
