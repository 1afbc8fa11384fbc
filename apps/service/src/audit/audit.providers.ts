import type { Provider } from '@nestjs/common'
import { type AuditLog, type Auditor, createAuditor, openCheckpointStream, openSink } from '#audit'
import type { Directory } from '#index'
import { type AccessLog, type Anomalies, createAccessLog, createAnomalies, createReviews, type Reviews } from '#ledger'
import { LOGGER, type Logger, type Settings } from '#platform'
import type { EventStore } from '#store'
import { Clock } from '../infrastructure/clock.js'
import type { SigningKey } from '../infrastructure/signing-key.js'
import { AUDIT_LOG, EVENT_STORE, ROOM_INDEX, SETTINGS, SIGNING_KEY } from '../infrastructure/tokens.js'
import { ACCESS_LOG, ANOMALY_FINDER, CHECKPOINT_SIGNER, CHECKPOINT_STREAM, REVIEW_RECORDER } from './tokens.js'

export const auditProviders: readonly Provider[] = [
  {
    // `LifecycleService` starts and stops the signer.
    provide: CHECKPOINT_SIGNER,
    inject: [SETTINGS, EVENT_STORE, AUDIT_LOG, SIGNING_KEY, Clock, LOGGER],
    useFactory: (
      settings: Settings,
      store: EventStore,
      auditLog: AuditLog,
      signingKey: SigningKey,
      clock: Clock,
      rootLogger: Logger,
    ): Auditor => {
      const logger = rootLogger.child({ context: 'audit' })
      const { checkpointSink, checkpointIntervalMs } = settings.audit
      return createAuditor({
        auditLog,
        store,
        privateKey: signingKey.privateKey,
        verifier: signingKey.verifier,
        sink: checkpointSink === undefined ? undefined : openSink(checkpointSink),
        intervalMs: checkpointIntervalMs,
        now: clock.now,
        logger,
      })
    },
  },
  {
    provide: CHECKPOINT_STREAM,
    inject: [EVENT_STORE],
    useFactory: openCheckpointStream,
  },
  {
    provide: ACCESS_LOG,
    inject: [SETTINGS, EVENT_STORE, Clock],
    useFactory: (settings: Settings, store: EventStore, clock: Clock): AccessLog =>
      createAccessLog(store, { sdkAppId: settings.live.sdkAppId, now: clock.now }),
  },
  {
    provide: ANOMALY_FINDER,
    inject: [EVENT_STORE, ROOM_INDEX],
    useFactory: (store: EventStore, roomIndex: Directory): Anomalies => createAnomalies(store, roomIndex),
  },
  {
    provide: REVIEW_RECORDER,
    inject: [SETTINGS, EVENT_STORE, Clock],
    useFactory: (settings: Settings, store: EventStore, clock: Clock): Reviews =>
      createReviews(store, { sdkAppId: settings.live.sdkAppId, now: clock.now }),
  },
]
