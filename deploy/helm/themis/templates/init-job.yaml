{{- if and .Values.init .Release.IsInstall }}
# This is not a hook: `helm install --wait` runs hooks after the pods are ready, and they wait for this Job.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-init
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
