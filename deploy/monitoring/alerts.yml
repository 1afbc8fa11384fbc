# Prometheus alert rules. `runbook` is the path of a page in this repository. docs/reference/metrics.md lists the metrics.
#
# `increase` misses what a counter counted before its first scrape, so each rule on a counter also matches a new series (`or … unless`).
groups:
  - name: room-ledger
    rules:
      - alert: RoomLedgerDown
        expr: up{job="room-ledger"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is not responding. The vendor may not retry the callbacks that it misses'
          runbook: docs/how-to/go-to-production.md
      - alert: RoomLedgerBackupOverdue
        expr: time() - room_ledger_last_backup_timestamp_seconds > 26 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has had no verified backup for more than 26 hours'
          runbook: docs/how-to/back-up-and-restore.md
      - alert: RoomLedgerDiskSpaceLow
        expr: min without (disk) (room_ledger_disk_free_bytes < room_ledger_disk_needed_bytes)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has only {{ $value | humanize }}B of free disk space. Callbacks are missed once the disk is full'
          runbook: docs/reference/limits.md

      - alert: RoomLedgerOutsideAction
        expr: >-
          increase(room_ledger_outside_actions_total[15m]) > 0
          or room_ledger_outside_actions_total > 0
          unless last_over_time(room_ledger_outside_actions_total[1h] offset 15m)
        labels: { severity: critical }
        annotations:
          summary: 'A room was transferred or ended by neither its owner nor a command. Open Audit > Anomalies in the console'
          runbook: docs/how-to/respond-to-an-outside-action.md

      # Callbacks
      - alert: RoomLedgerCallbacksNotWritten
        expr: >-
          increase(live_callbacks_total{result="failed"}[5m]) > 0
          or live_callbacks_total{result="failed"} > 0
          unless last_over_time(live_callbacks_total{result="failed"}[1h] offset 5m)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot record callbacks because it is overloaded, or neither its store nor its inbox is available'
          runbook: docs/how-to/find-a-missing-callback.md
      - alert: RoomLedgerInboxBacklog
        expr: room_ledger_inbox_oldest_age_seconds > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Callbacks are waiting in the inbox of {{ $labels.instance }}. Check its store, and keep its volume'
          runbook: docs/how-to/ride-out-an-outage.md
      - alert: RoomLedgerInboxNearlyFull
        expr: room_ledger_inbox_bytes / (room_ledger_inbox_limit_bytes > 0) > 0.8
        labels: { severity: critical }
        annotations:
          summary: 'The inbox of {{ $labels.instance }} is over 80% full. Bring its store back, or raise LIVE_CALLBACK_INBOX_MB'
          runbook: docs/how-to/ride-out-an-outage.md
      - alert: RoomLedgerInboxDamaged
        expr: room_ledger_inbox_damaged_files > 0
        labels: { severity: critical }
        annotations:
          summary: 'An inbox file of {{ $labels.instance }} is damaged and may hold unrecorded callbacks. Run room-ledger doctor'
          runbook: docs/how-to/ride-out-an-outage.md
      - alert: RoomLedgerRetentionPaused
        expr: room_ledger_retention_paused > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'Retention is paused on {{ $labels.instance }}, and erasures may be too. GET /v1/status gives the reason'
          runbook: docs/how-to/retain-and-hold-data.md
      - alert: RoomLedgerCallbacksRefused
        expr: >-
          increase(live_callbacks_total{result="refused"}[10m]) > 10
          or live_callbacks_total{result="refused"} > 10
          unless last_over_time(live_callbacks_total{result="refused"}[1h] offset 10m)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is rejecting callbacks. See GET /v1/callbacks for the reasons'
          runbook: docs/how-to/find-a-missing-callback.md
      - alert: RoomLedgerCallbacksNotArriving
        expr: max by (job) (room_ledger_callback_outage) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Callbacks are not arriving. Run room-ledger doctor --callback
          runbook: docs/how-to/find-a-missing-callback.md
      - alert: RoomLedgerCallbackCommandsMissing
        expr: max by (job) (room_ledger_callback_commands_missing) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The vendor does not send some callback commands. See missingCommands in GET /v1/callbacks
          runbook: docs/how-to/find-a-missing-callback.md
      - alert: RoomLedgerInstanceSilent
        expr: max by (job) (room_ledger_silent_instances) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: An instance may hold callbacks that the ledger lacks. See silentInstances in GET /v1/status
          runbook: docs/reference/coverage.md
      - alert: RoomLedgerCallbacksLost
        expr: max by (job) (room_ledger_unreported_changes) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} changes found at the vendor in the last hour were not reported by a callback'
          runbook: docs/how-to/find-a-missing-callback.md
      - alert: RoomLedgerOwnerChangeUnreported
        expr: max by (job) (room_ledger_unreported_owner_changes) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} rooms changed owner in the last hour, and neither a callback nor a command explains it'
          runbook: docs/reference/anomalies.md
      - alert: RoomLedgerCallbacksLate
        expr: histogram_quantile(0.9, sum by (instance, le) (rate(room_ledger_callback_lag_seconds_bucket[10m]))) > 60
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'More than 10% of callbacks reach {{ $labels.instance }} over a minute after the change'
          runbook: docs/how-to/find-a-missing-callback.md

      - alert: RoomLedgerBackendTakesNothing
        expr: room_ledger_forward_waiting_seconds > 300
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'Callbacks are waiting for the forward target {{ $labels.target }}, which is down or is rejecting a callback. See GET /v1/forwards'
          runbook: docs/how-to/keep-your-own-backend.md
      - alert: RoomLedgerForwardsLost
        expr: >-
          increase(room_ledger_forwards_total{result="lost"}[10m]) > 0
          or room_ledger_forwards_total{result="lost"} > 0
          unless last_over_time(room_ledger_forwards_total{result="lost"}[1h] offset 10m)
        labels: { severity: warning }
        annotations:
          summary: 'The forward target {{ $labels.target }} missed callbacks that the ledger does not store, so they cannot be resent'
          runbook: docs/how-to/keep-your-own-backend.md

      # The vendor
      - alert: RoomLedgerVendorConfiguration
        expr: >-
          increase(room_ledger_vendor_calls_total{outcome="configuration", api!~"get_callback.*"}[10m]) > 0
          or room_ledger_vendor_calls_total{outcome="configuration", api!~"get_callback.*"} > 0
          unless last_over_time(room_ledger_vendor_calls_total{outcome="configuration", api!~"get_callback.*"}[1h] offset 10m)
        labels: { severity: critical }
        annotations:
          summary: 'The vendor is rejecting {{ $labels.api }} because the application or its keys are misconfigured. Run room-ledger doctor'
          runbook: docs/how-to/go-to-production.md
      - alert: RoomLedgerVendorUnreachable
        expr: room_ledger_vendor_breaker{state="closed"} == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot reach the vendor and is rejecting commands'
          runbook: docs/how-to/go-to-production.md
      - alert: RoomLedgerVendorThrottles
        expr: >-
          increase(room_ledger_vendor_calls_total{outcome="throttled"}[10m]) > 0
          or room_ledger_vendor_calls_total{outcome="throttled"} > 0
          unless last_over_time(room_ledger_vendor_calls_total{outcome="throttled"}[1h] offset 10m)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The vendor is throttling {{ $labels.api }}. Lower LIVE_RATE_LIMIT, or divide it among the instances'
          runbook: docs/reference/settings.md
      - alert: RoomLedgerClockOff
        expr: abs(room_ledger_clock_offset_seconds) > 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "This machine's clock is over 5 s off the vendor's. Synchronize it, because callbacks are rejected from 60 s"
          runbook: docs/how-to/go-to-production.md
      - alert: RoomLedgerDriftHeld
        expr: room_ledger_drift_held == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Too many rooms are missing at the vendor. The drift scan is on hold until an administrator decides'
          runbook: docs/how-to/complete-the-record.md

      # Projections, read models, and subscribers
      - alert: RoomLedgerProjectionStopped
        expr: room_ledger_projection_running == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Projection {{ $labels.projection }} is not running, so direct subscribers get no new entries. The API is not affected'
          runbook: docs/reference/eventstoredb-streams.md
      - alert: RoomLedgerProjectionBehind
        expr: min_over_time(room_ledger_projection_lag[15m]) > 100
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Projection {{ $labels.projection }} is {{ $value }} events behind'
          runbook: docs/reference/performance.md
      - alert: RoomLedgerIndexBehind
        # The index has not caught up for 15 minutes, and its lag is not shrinking.
        expr: min_over_time(room_ledger_directory_lag[15m]) > 0 and room_ledger_directory_lag >= max_over_time(room_ledger_directory_lag[15m])
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: 'The room index of {{ $labels.instance }} is stuck, so room lists are out of date. See the service log'
          runbook: docs/reference/eventstoredb-streams.md
      - alert: RoomLedgerReadModelStuck
        expr: room_ledger_read_model_stuck == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The read model {{ $labels.model }} of {{ $labels.instance }} is stuck at position {{ $labels.position }} in stream {{ $labels.stream }}'
          runbook: docs/reference/eventstoredb-streams.md
      - alert: RoomLedgerStreamsChanged
        # The excluded kinds are permanent, so they raise the alert only for an hour after they appear.
        expr: >-
          max by (job, kind) (room_ledger_stream_problems{kind!~"foreign-events|hard-deleted|truncated"}) > 0
          or max by (job, kind) (room_ledger_stream_problems) > max by (job, kind) (last_over_time(room_ledger_stream_problems[1h] offset 1h))
          or max by (job, kind) (room_ledger_stream_problems) > 0
          unless max by (job, kind) (last_over_time(room_ledger_stream_problems[1h] offset 1h))
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} room streams were changed outside the ledger ({{ $labels.kind }}). GET /v1/status names them'
          runbook: docs/reference/eventstoredb-streams.md
      - alert: RoomLedgerConsumerBehind
        expr: room_ledger_consumer_lag >= 10000
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: 'Consumer {{ $labels.consumer }} is at least 10,000 events behind. It has stopped or is too slow'
          runbook: docs/how-to/consume-the-feed.md
      - alert: RoomLedgerWebhookFailing
        expr: room_ledger_webhook_waiting_seconds > 900
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Events have been waiting for the webhook {{ $labels.webhook }} for more than 15 minutes. See its recent responses'
          runbook: docs/how-to/receive-webhooks.md
      - alert: RoomLedgerWebhookFailed
        expr: max by (job) (room_ledger_webhooks{state="failed"}) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} webhooks stopped after three days of failures. Nothing is sent until they are resumed'
          runbook: docs/how-to/receive-webhooks.md
      - alert: RoomLedgerWebhookPaused
        expr: max by (job, webhook) (room_ledger_webhook_paused_by_service) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The service has paused the webhook {{ $labels.webhook }}. Its why field has the reason. Nothing is sent until it is resumed'
          runbook: docs/reference/webhooks.md
      - alert: RoomLedgerWebhookExpiring
        expr: max by (job, webhook) (room_ledger_webhook_expiring) > 0
        labels: { severity: warning }
        annotations:
          summary: 'The webhook {{ $labels.webhook }} will pause within 14 days, because a user in its absentUsers no longer signs in. Resume it with another credential'
          runbook: docs/reference/webhooks.md

      # The audit log
      - alert: RoomLedgerNotSigned
        expr: room_ledger_audit_refused == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has stopped signing checkpoints. See /health/ready for the reason'
          runbook: docs/reference/settings.md
      - alert: RoomLedgerSinkFailing
        expr: room_ledger_audit_sink_failing == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Checkpoints from {{ $labels.instance }} are not reaching AUDIT_CHECKPOINT_SINK'
          runbook: docs/reference/checkpoint-sink.md
