import type { Provider } from '@nestjs/common'
import { createCheckpointSigner, openCheckpointStream, openCheckpointSink } from '#audit'
import { createAccessLog, createAnomalyListReader, createReviewRecorder, pauseAfterLoss } from '#ledger'
import { LOGGER, provide } from '#platform'
import { Clock } from '../infrastructure/clock.js'
import { AUDIT_LOG, EVENT_STORE, ROOM_INDEX, ROOM_LEDGER, SETTINGS, SIGNING_KEY } from '../infrastructure/tokens.js'
import { ACCESS_LOG, ANOMALY_FINDER, CHECKPOINT_SIGNER, CHECKPOINT_STREAM, REVIEW_RECORDER } from './tokens.js'

export const auditProviders: readonly Provider[] = [
  // `LifecycleService` starts and stops the signer.
  provide(
    CHECKPOINT_SIGNER,
    { settings: SETTINGS, store: EVENT_STORE, auditLog: AUDIT_LOG, signingKey: SIGNING_KEY, clock: Clock, rootLogger: LOGGER },
    ({ settings, store, auditLog, signingKey, clock, rootLogger }) => {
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
        onLoss: (lossId) => pauseAfterLoss(store, { cause: 'events-lost', lossId }, clock.now),
        logger,
      })
    },
  ),
  provide(CHECKPOINT_STREAM, { store: EVENT_STORE }, ({ store }) => openCheckpointStream(store)),
  provide(ACCESS_LOG, { settings: SETTINGS, store: EVENT_STORE, clock: Clock }, ({ settings, store, clock }) =>
    createAccessLog(store, { sdkAppId: settings.live.sdkAppId, now: clock.now }),
  ),
  provide(ANOMALY_FINDER, { store: EVENT_STORE, ledger: ROOM_LEDGER, roomIndex: ROOM_INDEX }, ({ store, ledger, roomIndex }) =>
    createAnomalyListReader(store, ledger, roomIndex),
  ),
  provide(
    REVIEW_RECORDER,
    { settings: SETTINGS, store: EVENT_STORE, ledger: ROOM_LEDGER, roomIndex: ROOM_INDEX, clock: Clock },
    ({ settings, store, ledger, roomIndex, clock }) =>
      createReviewRecorder(store, { ledger, roomIndex }, { sdkAppId: settings.live.sdkAppId, now: clock.now }),
  ),
]
