import type { Provider } from '@nestjs/common'
import { createCheckpointSigner, openCheckpointSink } from '#audit'
import { Continuity, createConnectionWitness, createSignerWitness, pauseAfterLoss, type Witness } from '#ledger/continuity'
import { LOGGER, provide } from '#platform'
import { createToken } from '#platform/injection'
import { Clock } from './clock.js'
import { AUDIT_LOG, CHECKPOINT_SIGNER, CONNECTION_CONTINUITY, CONTINUITY, EVENT_STORE, SETTINGS, SIGNING_KEY } from './tokens.js'

const CONNECTION_WITNESS = createToken<Witness>('CONNECTION_WITNESS')

/** The third witness, the data directory, is asked in `openResources`, before the read models start. */
export const continuityProviders: readonly Provider[] = [
  // `LifecycleService` starts and stops the signer.
  provide(
    CHECKPOINT_SIGNER,
    { settings: SETTINGS, store: EVENT_STORE, auditLog: AUDIT_LOG, signingKey: SIGNING_KEY, clock: Clock, logger: LOGGER },
    ({ settings, store, auditLog, signingKey, clock, logger }) => {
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
        logger: logger.child({ context: 'audit' }),
      })
    },
  ),
  provide(CONNECTION_WITNESS, { store: EVENT_STORE, logger: LOGGER }, ({ store, logger }) =>
    createConnectionWitness(store, logger.child({ context: 'erasure' })),
  ),
  provide(CONNECTION_CONTINUITY, { store: EVENT_STORE, connection: CONNECTION_WITNESS, clock: Clock }, ({ store, connection, clock }) =>
    Continuity.pausing(store, [connection], clock.now),
  ),
  provide(
    CONTINUITY,
    {
      settings: SETTINGS,
      store: EVENT_STORE,
      connection: CONNECTION_WITNESS,
      signer: CHECKPOINT_SIGNER,
      auditLog: AUDIT_LOG,
      clock: Clock,
    },
    ({ settings, store, connection, clock, ...signing }) =>
      Continuity.pausing(store, [connection, createSignerWitness(store, settings, signing)], clock.now),
  ),
]
