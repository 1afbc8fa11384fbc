{{- if gt (int (include "room-ledger.replicas" .)) 1 }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "room-ledger.name" . }}
  labels: {{- include "room-ledger.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "room-ledger.selectorLabels" . | nindent 6 }}
{{- end }}
