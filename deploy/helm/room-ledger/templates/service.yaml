apiVersion: v1
kind: Service
metadata:
  name: {{ include "room-ledger.name" . }}
  labels: {{- include "room-ledger.labels" . | nindent 4 }}
spec:
  {{- /* With --reuse-values, the values of an older chart have no `service`. */}}
  type: {{ (.Values.service).type | default "ClusterIP" }}
  selector: {{- include "room-ledger.selectorLabels" . | nindent 4 }}
  ports:
    - { name: http, port: 3000, targetPort: http }
