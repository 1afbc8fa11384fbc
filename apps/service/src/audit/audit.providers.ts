import type { Provider } from '@nestjs/common'
import { openCheckpointStream } from '#audit'
import { createAccessLog, createAnomalyListReader, createReviewRecorder } from '#ledger'
import { provide } from '#platform'
import { Clock } from '../infrastructure/clock.js'
import { EVENT_STORE, ROOM_INDEX, ROOM_LEDGER, SETTINGS } from '../infrastructure/tokens.js'
import { ACCESS_LOG, ANOMALY_FINDER, CHECKPOINT_STREAM, REVIEW_RECORDER } from './tokens.js'

export const auditProviders: readonly Provider[] = [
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
