# A StatefulSet stops a pod before it starts the replacement, so two processes never open the same SQLite file.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "room-ledger.name" . }}
  labels: {{- include "room-ledger.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "room-ledger.name" . }}
  replicas: {{ include "room-ledger.replicas" . }}
  # The replicas do not depend on each other. Updates still replace them one at a time.
  podManagementPolicy: Parallel
  {{- if eq .Values.store "eventstoredb" }}
  # A pod accepts callbacks before it can serve queries. An update gives it time to finish starting before it stops the next pod.
  minReadySeconds: 30
  {{- end }}
  selector:
    matchLabels: {{- include "room-ledger.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "room-ledger.labels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      # A Service named `live` or `events` would add variables that the service rejects as misspelled settings.
      enableServiceLinks: false
      # The service exits within 10 s of SIGTERM.
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        # The default policy would make the ledger and its signing key group-writable on every start.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: service
          image: {{ printf "%s:%s" .Values.image.repository (include "room-ledger.string" (.Values.image.tag | default .Chart.AppVersion)) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env: {{- include "room-ledger.env" . | trim | nindent 12 }}
          ports:
            - { name: http, containerPort: 3000 }
          {{- if .Values.maintenance }}
          command: [node, --eval, "process.on('SIGTERM', () => process.exit()); setInterval(() => {}, 60000)"]
          {{- else }}
          args: [serve{{ if .Values.inboxOnly }}, --inbox-only{{ end }}]
          # On a new volume, the service opens the store before it listens, so startup may take up to 10 minutes.
          startupProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # An unready pod gets no requests at all. With /health/ready, a store outage would therefore cut off every callback and gift.
          readinessProbe:
            httpGet: { path: /health/callbacks, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 5
          {{- end }}
          {{- if eq .Values.store "eventstoredb" }}
          lifecycle:
            # Keep accepting callbacks until the proxies have switched to the other replicas.
            preStop:
              exec: { command: [sleep, '5'] }
          {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: secrets, mountPath: /run/secrets/room-ledger, readOnly: true }
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        - name: secrets
          secret:
            secretName: {{ .Values.secret.name | quote }}
            defaultMode: 288 # 0440
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "room-ledger.selectorLabels" . | nindent 14 }}
      {{- with pick .Values "imagePullSecrets" "nodeSelector" "tolerations" }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.persistence.size | quote }} }
