{{- $service := printf "%s.%s.svc" .Release.Name .Release.Namespace }}
{{- $secrets := pick .Values.secrets "cluster" "encryption" "backup" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "themis.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.nodes }}
  # No pod is ready before all seeds run.
  podManagementPolicy: Parallel
  minReadySeconds: {{ .Values.minReadySeconds }}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {partition: {{ .Values.partition }}}
  selector:
    matchLabels: {{- include "themis.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (include "themis.selector" . | fromYaml) (.Values.podLabels | default dict) | toJson }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "themis.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- if eq .Values.spread.hosts "DoNotSchedule" }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "themis.selector" . | nindent 18 }}
      {{- end }}
      topologySpreadConstraints:
        {{- range $key, $rule := dict "topology.kubernetes.io/zone" .Values.spread.zones "kubernetes.io/hostname" "ScheduleAnyway" }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $rule }}
          labelSelector:
            matchLabels: {{- include "themis.selector" $ | nindent 14 }}
        {{- end }}
      initContainers:
        - name: certificate
          {{- include "themis.container" . | nindent 10 }}
          {{- include "themis.toolResources" . | nindent 10 }}
          command:
            - sh
            - -ec
            # The key is copied because themis-admin refuses one that its group can read.
            - |
              {{- if not (.Values.settings.node).rack }}
              if test -z "$ZONE"; then
                echo "This pod has no label topology.kubernetes.io/zone, so its replicas are not spread over zones: see docs/operate/kubernetes.md" >&2
                {{- if eq .Values.spread.zones "DoNotSchedule" }}
                exit 1
                {{- end }}
              fi
              {{- end }}
              install -m 600 /run/themis/ca/ca.pem /run/themis/ca/ca-key.pem /run/themis/issuer
              rm -f /run/themis/tls/*.pem
              themis-admin certs node "$POD" --dir /run/themis/issuer --into /run/themis/tls "$@"
            - certificate
          args:
            - --host=$(POD).{{ include "themis.domain" . }}
            - --host={{ $service }}.{{ .Values.clusterDomain }}
            - --host={{ $service }}
            - --host={{ .Release.Name }}.{{ .Release.Namespace }}
            - --host={{ .Release.Name }}
            - --host=localhost
            {{- range .Values.tls.extraHosts }}
            - {{ printf "--host=%s" . | quote }}
            {{- end }}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
          volumeMounts:
            - {name: ca, mountPath: /run/themis/ca, readOnly: true}
            - {name: issuer, mountPath: /run/themis/issuer}
            - {name: tls, mountPath: /run/themis/tls}
      containers:
        - name: themis
          {{- include "themis.container" . | nindent 10 }}
          {{- if .Values.maintenance }}
          command: [sh, -c, 'trap "exit 0" TERM; while sleep 1; do :; done']
          {{- else }}
          command: [themis-server, start]
          {{- end }}
          resources: {{ toJson .Values.resources }}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            # The liveness probe sees only the first process, so the supervisor watches the others.
            - {name: WATCHDOG_USEC, value: "60000000"}
            # These two are for themis-admin under `kubectl exec`.
            - {name: THEMIS_ENDPOINT, value: "https://localhost:8080"}
            - {name: THEMIS_CA, value: /run/themis/tls/ca.pem}
            {{- include "themis.settings" . | trim | nindent 12 }}
          {{- with .Values.backup.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            {{- range until (int .Values.processes) }}
            - {name: https-{{ add1 . }}, containerPort: {{ add 8080 . }}}
            - {name: peer-{{ add1 . }}, containerPort: {{ add 9080 . }}}
            {{- end }}
            {{- with (.Values.settings.postgres).port }}
            - {name: postgres, containerPort: {{ int . }}}
            {{- end }}
          {{- if .Values.maintenance }}
          # This keeps the pod out of the Service.
          readinessProbe:
            exec: {command: ["false"]}
          {{- else }}
          {{- with .Values.preStopSeconds }}
          lifecycle:
            preStop:
              exec: {command: [sleep, {{ quote . }}]}
          {{- end }}
          # The client port opens after recovery, which may take long.
          startupProbe:
            httpGet: {scheme: HTTPS, port: 8080, path: /health/live}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {scheme: HTTPS, port: 8080, path: /health/live}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A rolling update goes on once this passes.
          readinessProbe:
            {{- if gt (int .Values.processes) 1 }}
            exec: {command: [themis-server, health, --caught-up]}
            {{- else }}
            httpGet: {scheme: HTTPS, port: 8080, path: "/health/ready?caught_up=true"}
            {{- end }}
            periodSeconds: 10
            timeoutSeconds: 10
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/themis}
            - {name: tmp, mountPath: /tmp}
            - {name: tls, mountPath: /run/themis/tls, readOnly: true}
            {{- range $name, $secret := $secrets }}
            {{- if $secret }}
            - {name: {{ $name }}, mountPath: /run/themis/{{ $name }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- if .Values.backup.claim }}
            - {name: backups, mountPath: /var/backups/themis}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: tls, emptyDir: {medium: Memory}}
        - {name: issuer, emptyDir: {medium: Memory}}
        {{- range $name, $secret := .Values.secrets }}
        {{- if $secret }}
        - name: {{ $name }}
          secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
        {{- end }}
        {{- end }}
        {{- with .Values.backup.claim }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.storage.size }}}
