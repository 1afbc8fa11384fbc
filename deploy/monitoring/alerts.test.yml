# promtool test rules deploy/monitoring/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: given an instance that does not answer, then that is an alert after two minutes
    interval: 1m
    input_series:
      - { series: 'up{job="room-ledger", instance="a"}', values: '1 0x10' }
      - { series: 'up{job="room-ledger", instance="b"}', values: '1x11' }
      - { series: 'up{job="another", instance="c"}', values: '0x11' }
    alert_rule_test:
      - { eval_time: 2m, alertname: RoomLedgerDown }
      - eval_time: 4m
        alertname: RoomLedgerDown
        exp_alerts:
          - exp_labels: { severity: critical, job: room-ledger, instance: a }
            exp_annotations:
              summary: a is not responding. The vendor may not retry the callbacks that it misses
              runbook: docs/how-to/go-to-production.md

  - name: alerts once while callbacks are not arriving, and while an instance is silent
    interval: 1m
    input_series:
      - { series: 'room_ledger_callback_outage{job="room-ledger", instance="a"}', values: '0 0 1 1 0x6' }
      - { series: 'room_ledger_callback_outage{job="room-ledger", instance="b"}', values: '0 0 1 1 0x6' }
      - { series: 'room_ledger_silent_instances{job="room-ledger", instance="a"}', values: '0 1x9' }
    alert_rule_test:
      - eval_time: 3m
        alertname: RoomLedgerCallbacksNotArriving
        exp_alerts:
          - exp_labels: { severity: critical, job: room-ledger }
            exp_annotations:
              summary: Callbacks are not arriving. Run room-ledger doctor --callback
              runbook: docs/how-to/find-a-missing-callback.md
      - { eval_time: 4m, alertname: RoomLedgerCallbacksNotArriving }
      - { eval_time: 4m, alertname: RoomLedgerInstanceSilent }
      - eval_time: 7m
        alertname: RoomLedgerInstanceSilent
        exp_alerts:
          - exp_labels: { severity: warning, job: room-ledger }
            exp_annotations:
              summary: An instance may hold callbacks that the ledger lacks. See silentInstances in GET /v1/status
              runbook: docs/reference/coverage.md

  - name: only warns of a missing command, and ignores a callback configuration that cannot be read
    interval: 1m
    input_series:
      - { series: 'room_ledger_callback_commands_missing{job="room-ledger", instance="a"}', values: '1x9' }
      - { series: 'room_ledger_vendor_calls_total{instance="a", api="get_callback_token", outcome="configuration"}', values: '0+1x9' }
    alert_rule_test:
      - { eval_time: 7m, alertname: RoomLedgerVendorConfiguration }
      - eval_time: 7m
        alertname: RoomLedgerCallbackCommandsMissing
        exp_alerts:
          - exp_labels: { severity: warning, job: room-ledger }
            exp_annotations:
              summary: The vendor does not send some callback commands. See missingCommands in GET /v1/callbacks
              runbook: docs/how-to/find-a-missing-callback.md

  - name: alerts when a nightly backup is missed
    interval: 1m
    input_series:
      - { series: 'room_ledger_last_backup_timestamp_seconds{instance="a"}', values: '0x1700' }
      - { series: 'room_ledger_last_backup_timestamp_seconds{instance="b"}', values: '0x1440 86400x260' }
    alert_rule_test:
      - { eval_time: 26h, alertname: RoomLedgerBackupOverdue }
      - eval_time: 28h
        alertname: RoomLedgerBackupOverdue
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: a has had no verified backup for more than 26 hours
              runbook: docs/how-to/back-up-and-restore.md

  - name: alerts once per instance while disk space is low
    interval: 1m
    input_series:
      - { series: 'room_ledger_disk_free_bytes{instance="a", disk="data"}', values: '2000000000x10 900000000x10' }
      - { series: 'room_ledger_disk_free_bytes{instance="a", disk="store"}', values: '2000000000x10 900000000x10' }
      - { series: 'room_ledger_disk_needed_bytes{instance="a", disk="data"}', values: '1000000000x21' }
      - { series: 'room_ledger_disk_needed_bytes{instance="a", disk="store"}', values: '1000000000x21' }
    alert_rule_test:
      - { eval_time: 10m, alertname: RoomLedgerDiskSpaceLow }
      - eval_time: 20m
        alertname: RoomLedgerDiskSpaceLow
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: a has only 900MB of free disk space. Callbacks are missed once the disk is full
              runbook: docs/reference/limits.md

  - name: given changes that no callback reported, then that is an alert while they are counted, once for all instances
    interval: 1m
    input_series:
      - { series: 'room_ledger_unreported_changes{instance="a", job="room-ledger"}', values: '0x10 3x59 0x10' }
      - { series: 'room_ledger_unreported_changes{instance="b", job="room-ledger"}', values: '0x10 3x59 0x10' }
      - { series: 'room_ledger_unreported_owner_changes{instance="a", job="room-ledger"}', values: '0x20 1x49 0x10' }
    alert_rule_test:
      - { eval_time: 10m, alertname: RoomLedgerCallbacksLost }
      - eval_time: 15m
        alertname: RoomLedgerCallbacksLost
        exp_alerts:
          - exp_labels: { severity: warning, job: room-ledger }
            exp_annotations:
              summary: 3 changes found at the vendor in the last hour were not reported by a callback
              runbook: docs/how-to/find-a-missing-callback.md
      - { eval_time: 75m, alertname: RoomLedgerCallbacksLost }
      - { eval_time: 15m, alertname: RoomLedgerOwnerChangeUnreported }
      - eval_time: 30m
        alertname: RoomLedgerOwnerChangeUnreported
        exp_alerts:
          - exp_labels: { severity: warning, job: room-ledger }
            exp_annotations:
              summary: 1 rooms changed owner in the last hour, and neither a callback nor a command explains it
              runbook: docs/reference/anomalies.md

  - name: given a backend that takes no callbacks, then that is an alert when they have waited for more than five minutes
    interval: 1m
    input_series:
      - { series: 'room_ledger_forward_waiting_seconds{instance="a", target="down"}', values: '0 0+60x20' }
      - { series: 'room_ledger_forward_waiting_seconds{instance="a", target="slow"}', values: '0 30x20' }
    alert_rule_test:
      - { eval_time: 6m, alertname: RoomLedgerBackendTakesNothing }
      - eval_time: 10m
        alertname: RoomLedgerBackendTakesNothing
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, target: down }
            exp_annotations:
              summary: 'Callbacks are waiting for the forward target down, which is down or is rejecting a callback. See GET /v1/forwards'
              runbook: docs/how-to/keep-your-own-backend.md

  - name: given an index that stands still, then that is an alert; given one that is a moment behind now and then, none
    interval: 1m
    input_series:
      - { series: 'room_ledger_directory_lag{instance="frozen"}', values: '0x5 900x60' }
      - {
          series: 'room_ledger_directory_lag{instance="busy"}',
          values: '0 400 0 900 300 0 700 0 400 0 900 300 0 700 0 400 0 900 300 0 700 0 400 0 900 300 0 700 0 400 0 900 300 0 700 0 400 0 900 300 0',
        }
    alert_rule_test:
      - eval_time: 40m
        alertname: RoomLedgerIndexBehind
        exp_alerts:
          - exp_labels: { severity: critical, instance: frozen }
            exp_annotations:
              summary: 'The room index of frozen is stuck, so room lists are out of date. See the service log'
              runbook: docs/reference/eventstoredb-streams.md

  - name: given a callback that a backend has missed, then that is an alert
    interval: 1m
    input_series:
      - { series: 'room_ledger_forwards_total{instance="a", target="b", result="lost"}', values: '0x5 1x20' }
      - { series: 'room_ledger_forwards_total{instance="a", target="b", result="failed"}', values: '0+3x25' }
    alert_rule_test:
      - { eval_time: 5m, alertname: RoomLedgerForwardsLost }
      - eval_time: 8m
        alertname: RoomLedgerForwardsLost
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, target: b, result: lost }
            exp_annotations:
              summary: The forward target b missed callbacks that the ledger does not store, so they cannot be resent
              runbook: docs/how-to/keep-your-own-backend.md

  - name: given callbacks that come within a second, then no alert; given one in five after two minutes, then one
    interval: 1m
    input_series:
      - { series: 'room_ledger_callback_lag_seconds_bucket{instance="prompt", le="1"}', values: '0+10x40' }
      - { series: 'room_ledger_callback_lag_seconds_bucket{instance="prompt", le="+Inf"}', values: '0+10x40' }
      - { series: 'room_ledger_callback_lag_seconds_bucket{instance="late", le="60"}', values: '0+8x40' }
      - { series: 'room_ledger_callback_lag_seconds_bucket{instance="late", le="300"}', values: '0+10x40' }
      - { series: 'room_ledger_callback_lag_seconds_bucket{instance="late", le="+Inf"}', values: '0+10x40' }
    alert_rule_test:
      - eval_time: 30m
        alertname: RoomLedgerCallbacksLate
        exp_alerts:
          - exp_labels: { severity: warning, instance: late }
            exp_annotations:
              summary: More than 10% of callbacks reach late over a minute after the change
              runbook: docs/how-to/find-a-missing-callback.md

  - name: given events that wait for a webhook, then that is an alert after a while, and another when it is given up
    interval: 1m
    input_series:
      - { series: 'room_ledger_webhook_waiting_seconds{instance="a", webhook="down"}', values: '0+60x40' }
      - { series: 'room_ledger_webhook_waiting_seconds{instance="a", webhook="well"}', values: '0 5x40' }
      - { series: 'room_ledger_webhooks{instance="a", job="room-ledger", state="failed"}', values: '0x29 1x10' }
      - { series: 'room_ledger_webhooks{instance="b", job="room-ledger", state="failed"}', values: '0x29 1x10' }
    alert_rule_test:
      - { eval_time: 15m, alertname: RoomLedgerWebhookFailing }
      - eval_time: 25m
        alertname: RoomLedgerWebhookFailing
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, webhook: down }
            exp_annotations:
              summary: Events have been waiting for the webhook down for more than 15 minutes. See its recent responses
              runbook: docs/how-to/receive-webhooks.md
      - { eval_time: 25m, alertname: RoomLedgerWebhookFailed }
      - eval_time: 35m
        alertname: RoomLedgerWebhookFailed
        exp_alerts:
          - exp_labels: { severity: critical, job: room-ledger }
            exp_annotations:
              summary: '1 webhooks stopped after three days of failures. Nothing is sent until they are resumed'
              runbook: docs/how-to/receive-webhooks.md

  - name: alerts once for a webhook that the service has paused, and not for one that a client has paused
    interval: 1m
    input_series:
      - { series: 'room_ledger_webhook_paused_by_service{instance="a", job="room-ledger", webhook="gone"}', values: '0x9 1x20' }
      - { series: 'room_ledger_webhook_paused_by_service{instance="b", job="room-ledger", webhook="gone"}', values: '0x9 1x20' }
      - { series: 'room_ledger_webhook_paused_by_service{instance="a", job="room-ledger", webhook="resting"}', values: '0x30' }
    alert_rule_test:
      - { eval_time: 9m, alertname: RoomLedgerWebhookPaused }
      - eval_time: 20m
        alertname: RoomLedgerWebhookPaused
        exp_alerts:
          - exp_labels: { severity: critical, job: room-ledger, webhook: gone }
            exp_annotations:
              summary: The service has paused the webhook gone. Its why field has the reason. Nothing is sent until it is resumed
              runbook: docs/reference/webhooks.md

  - name: warns of a webhook whose OIDC user no longer authenticates
    interval: 1m
    input_series:
      - { series: 'room_ledger_webhook_expiring{instance="a", job="room-ledger", webhook="crm"}', values: '0x9 1x20' }
    alert_rule_test:
      - { eval_time: 9m, alertname: RoomLedgerWebhookExpiring }
      - eval_time: 20m
        alertname: RoomLedgerWebhookExpiring
        exp_alerts:
          - exp_labels: { severity: warning, job: room-ledger, webhook: crm }
            exp_annotations:
              summary: The webhook crm will pause within 14 days, because a user in its absentUsers no longer signs in. Resume it with another credential
              runbook: docs/reference/webhooks.md

  - name: given a vendor that is away for a moment, then no alert; given one for longer than five minutes, then one
    interval: 1m
    input_series:
      - { series: 'room_ledger_vendor_breaker{instance="a", state="closed"}', values: '1 0 0 1 1 0x10' }
      - { series: 'room_ledger_vendor_breaker{instance="a", state="open"}', values: '0 1 1 0 0 1x10' }
    alert_rule_test:
      - { eval_time: 9m, alertname: RoomLedgerVendorUnreachable }
      - eval_time: 11m
        alertname: RoomLedgerVendorUnreachable
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, state: closed }
            exp_annotations:
              summary: a cannot reach the vendor and is rejecting commands
              runbook: docs/how-to/go-to-production.md

  - name: names the stream and position of a stuck read model
    interval: 1m
    input_series:
      - { series: 'room_ledger_read_model_stuck{instance="a", model="tree"}', values: '0x10' }
      - { series: 'room_ledger_read_model_stuck{instance="a", model="directory", stream="room-1", position="42"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: RoomLedgerReadModelStuck
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, model: directory, stream: room-1, position: '42' }
            exp_annotations:
              summary: The read model directory of a is stuck at position 42 in stream room-1
              runbook: docs/reference/eventstoredb-streams.md

  - name: reports a permanent stream problem for an hour, and any other until it is fixed
    interval: 1m
    input_series:
      - { series: 'room_ledger_stream_problems{job="room-ledger", kind="foreign-events"}', values: '0x70 1x130' }
      - { series: 'room_ledger_stream_problems{job="room-ledger", kind="access-denied"}', values: '0x100 2x100' }
    alert_rule_test:
      - eval_time: 80m
        alertname: RoomLedgerStreamsChanged
        exp_alerts:
          - exp_labels: { severity: warning, job: room-ledger, kind: foreign-events }
            exp_annotations:
              summary: 1 room streams were changed outside the ledger (foreign-events). GET /v1/status names them
              runbook: docs/reference/eventstoredb-streams.md
      - eval_time: 190m
        alertname: RoomLedgerStreamsChanged
        exp_alerts:
          - exp_labels: { severity: warning, job: room-ledger, kind: access-denied }
            exp_annotations:
              summary: 2 room streams were changed outside the ledger (access-denied). GET /v1/status names them
              runbook: docs/reference/eventstoredb-streams.md

  - name: raises an alert for a series that is above zero in its first scrape, and ends it later
    interval: 1m
    input_series:
      - { series: 'room_ledger_vendor_calls_total{api="create_room", outcome="configuration"}', values: '_x5 1x100' }
      - { series: 'room_ledger_forwards_total{target="b", result="lost"}', values: '_x5 1x100' }
      - { series: 'live_callbacks_total{result="failed"}', values: '_x5 1x100' }
      - { series: 'live_callbacks_total{result="refused"}', values: '_x5 11x100' }
      - { series: 'room_ledger_stream_problems{job="room-ledger", kind="truncated"}', values: '0x4 1x100' }
    promql_expr_test:
      - expr: count by (alertname) (last_over_time(ALERTS{alertstate="firing"}[15m]))
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RoomLedgerVendorConfiguration"}', value: 1 }
          - { labels: '{alertname="RoomLedgerForwardsLost"}', value: 1 }
          - { labels: '{alertname="RoomLedgerCallbacksNotWritten"}', value: 1 }
          - { labels: '{alertname="RoomLedgerCallbacksRefused"}', value: 1 }
          - { labels: '{alertname="RoomLedgerStreamsChanged"}', value: 1 }
      - { expr: ALERTS, eval_time: 80m }

  - name: does not repeat an old alert after a failed scrape
    interval: 1m
    input_series:
      - { series: 'room_ledger_vendor_calls_total{api="create_room", outcome="configuration"}', values: '1x29 stale _ 1x30' }
    promql_expr_test:
      - { expr: 'last_over_time(ALERTS[30m])', eval_time: 55m }

  - name: reports an inbox that has a backlog, is nearly full, or is damaged, but not a disabled one
    interval: 1m
    input_series:
      - { series: 'room_ledger_inbox_oldest_age_seconds{instance="a"}', values: '0+60x5 0x5' }
      - { series: 'room_ledger_inbox_bytes{instance="a"}', values: '900x5 0x5' }
      - { series: 'room_ledger_inbox_limit_bytes{instance="a"}', values: '1000x10' }
      - { series: 'room_ledger_inbox_damaged_files{instance="a"}', values: '1x5 0x5' }
      - { series: 'room_ledger_inbox_bytes{instance="b"}', values: '10x10' }
      - { series: 'room_ledger_inbox_limit_bytes{instance="b"}', values: '0x10' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RoomLedgerInboxBacklog"}', value: 1 }
          - { labels: '{alertname="RoomLedgerInboxNearlyFull"}', value: 1 }
          - { labels: '{alertname="RoomLedgerInboxDamaged"}', value: 1 }
      - { expr: ALERTS, eval_time: 10m }

  - name: retention stays paused for more than an hour
    interval: 1m
    input_series:
      - { series: 'room_ledger_retention_paused{instance="a"}', values: '1x70' }
      - { series: 'room_ledger_retention_paused{instance="b"}', values: '0x50 1x20' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname="RoomLedgerRetentionPaused"})
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="RoomLedgerRetentionPaused"}', value: 1 }

  - name: alerts at once for an outside action, also for one before the first scrape
    interval: 1m
    input_series:
      - { series: 'room_ledger_outside_actions_total{instance="a"}', values: '0 0 0 1x30' }
      - { series: 'room_ledger_outside_actions_total{instance="b"}', values: '_x24 2x9' }
    alert_rule_test:
      - { eval_time: 2m, alertname: RoomLedgerOutsideAction }
      - eval_time: 3m
        alertname: RoomLedgerOutsideAction
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: &outside-action
              summary: A room was transferred or ended by neither its owner nor a command. Open Audit > Anomalies in the console
              runbook: docs/how-to/respond-to-an-outside-action.md
      - { eval_time: 20m, alertname: RoomLedgerOutsideAction }
      - eval_time: 25m
        alertname: RoomLedgerOutsideAction
        exp_alerts:
          - exp_labels: { severity: critical, instance: b }
            exp_annotations: *outside-action
