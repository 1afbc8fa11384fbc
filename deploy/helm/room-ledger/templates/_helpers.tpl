{{/* The name leaves room for the suffixes that Kubernetes adds to a StatefulSet's labels. */}}
{{- define "room-ledger.name" -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) (contains .Chart.Name .Release.Name) -}}
{{- $name | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{/* `toString` and `quote` would print a large number, such as an SDKAppID or a date, as 1.6e+09. */}}
{{- define "room-ledger.string" -}}
{{- ternary . (toJson .) (kindIs "string" .) -}}
{{- end -}}

{{- define "room-ledger.selectorLabels" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "room-ledger.labels" -}}
{{ include "room-ledger.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{- define "room-ledger.replicas" -}}
{{- if not (has .Values.store (list "sqlite" "eventstoredb")) -}}
  {{- fail "store must be sqlite or eventstoredb." -}}
{{- end -}}
{{- $isSqlite := eq .Values.store "sqlite" -}}
{{- $replicas := int (ternary (ternary 1 2 $isSqlite) .Values.replicas (kindIs "invalid" .Values.replicas)) -}}
{{- if and $isSqlite (gt $replicas 1) -}}
  {{- fail "SQLite supports only one replica. To run more, set store to eventstoredb." -}}
{{- end -}}
{{- $replicas -}}
{{- end -}}

{{/* The container's environment: the chart's defaults, then the `env` values, then the variables that the chart manages. */}}
{{- define "room-ledger.env" -}}
{{- $secrets := "/run/secrets/room-ledger" -}}
{{- $secretSettings := .Values.secret.settings -}}
{{- /* The volume's root belongs to root, so the service creates a private directory in it. */ -}}
{{- $managed := dict "HOST" "0.0.0.0" "PORT" "3000" "DATA_DIR" "/data/ledger" "API_KEYS_FILE" (print $secrets "/keys.json") -}}
{{- if eq .Values.store "sqlite" -}}
  {{- $_ := set $managed "EVENT_STORE_URL" "sqlite:/data/ledger/room-ledger.db" -}}
{{- else -}}
  {{- $secretSettings = append $secretSettings "EVENT_STORE_URL" -}}
  {{- $_ := set $managed "AUDIT_SIGNING_KEY_FILE" (print $secrets "/audit-key.pem") -}}
  {{- /* An empty value unsets the image's default. */ -}}
  {{- $_ := set $managed "EVENT_STORE_URL" "" -}}
{{- end -}}
{{- range $secretSettings -}}
  {{- $_ := set $managed (print . "_FILE") (print $secrets "/" .) -}}
{{- end -}}

{{- /* The vendor allows 200 calls per second for all replicas together. */ -}}
{{- $env := dict "LIVE_RATE_LIMIT" (div 200 (max 1 (include "room-ledger.replicas" .))) -}}
{{- range $name, $value := .Values.env -}}
  {{- if or (hasKey $managed $name) (has $name $secretSettings) -}}
    {{- fail (printf "Remove env.%s. The chart sets it, or reads it from the Secret." $name) -}}
  {{- end -}}
  {{- if not (or (kindIs "invalid" $value) (eq (toString $value) "")) -}}
    {{- $_ := set $env $name $value -}}
  {{- end -}}
{{- end -}}

{{- range $name, $value := merge $env $managed }}
- name: {{ $name }}
  value: {{ include "room-ledger.string" $value | quote }}
{{- end }}
{{- end -}}
