import { Global, Module, type Provider } from '@nestjs/common'
import { Coverage, RunTracker } from '#ledger/coverage'
import { LOGGER, type Logger } from '#platform'
import type { EventStore } from '#store'
import { Clock } from '../infrastructure/clock.js'
import { EVENT_STORE } from '../infrastructure/tokens.js'
import { CoverageController } from './coverage.controller.js'
import { ListCoverageGapsHandler } from './queries/list-coverage-gaps.handler.js'

const coverageProvider: Provider = {
  provide: Coverage,
  inject: [EVENT_STORE, RunTracker, Clock, LOGGER],
  useFactory: (store: EventStore, tracker: RunTracker, clock: Clock, logger: Logger) =>
    new Coverage({ store, tracker, now: () => Date.parse(clock.now()), logger: logger.child({ context: 'coverage' }) }),
}

/** Reports when the ledger could not receive callbacks. */
@Global()
@Module({ controllers: [CoverageController], providers: [coverageProvider, ListCoverageGapsHandler], exports: [Coverage] })
export class CoverageModule {}
