import type { Provider } from '@nestjs/common'
import { type AuditLog, type CheckpointSigner, createCheckpointSigner, openCheckpointStream, openCheckpointSink } from '#audit'
import type { RoomIndex } from '#index'
import {
  type AccessLog,
  type AnomalyListReader,
  createAccessLog,
  createAnomalyListReader,
  createReviewRecorder,
  pauseRetention,
  type ReviewRecorder,
  type RoomLedger,
} from '#ledger'
import { LOGGER, type Logger, type Settings } from '#platform'
import type { EventStore } from '#store'
import { Clock } from '../infrastructure/clock.js'
import type { SigningKey } from '../infrastructure/signing-key.js'
import { AUDIT_LOG, EVENT_STORE, ROOM_INDEX, ROOM_LEDGER, SETTINGS, SIGNING_KEY } from '../infrastructure/tokens.js'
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
    ): CheckpointSigner => {
      const logger = rootLogger.child({ context: 'audit' })
      const { checkpointSink, s3, checkpointIntervalMs } = settings.audit
      return createCheckpointSigner({
        auditLog,
        store,
        privateKey: signingKey.privateKey,
        verifier: signingKey.verifier,
        sink: checkpointSink === undefined ? undefined : openCheckpointSink(checkpointSink, s3),
        intervalMs: checkpointIntervalMs,
        now: clock.now,
        onLoss: (lossId) => pauseRetention(store, 'events-lost', clock.now, lossId),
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
    inject: [EVENT_STORE, ROOM_LEDGER, ROOM_INDEX],
    useFactory: (store: EventStore, ledger: RoomLedger, roomIndex: RoomIndex): AnomalyListReader =>
      createAnomalyListReader(store, ledger, roomIndex),
  },
  {
    provide: REVIEW_RECORDER,
    inject: [SETTINGS, EVENT_STORE, ROOM_LEDGER, ROOM_INDEX, Clock],
    useFactory: (settings: Settings, store: EventStore, ledger: RoomLedger, roomIndex: RoomIndex, clock: Clock): ReviewRecorder =>
      createReviewRecorder(store, { ledger, roomIndex }, { sdkAppId: settings.live.sdkAppId, now: clock.now }),
  },
]
