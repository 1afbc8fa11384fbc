apiVersion: v1
kind: Service
metadata:
  name: {{ include "room-ledger.name" . }}
  labels: {{- include "room-ledger.labels" . | nindent 4 }}
spec:
  selector: {{- include "room-ledger.selectorLabels" . | nindent 4 }}
  ports:
    - { name: http, port: 3000, targetPort: http }
