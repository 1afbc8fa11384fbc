import { Global, Module } from '@nestjs/common'
import { Coverage, RunTracker } from '#ledger/coverage'
import { LOGGER, registerGauge, provide } from '#platform'
import { AuditModule } from '../audit/audit.module.js'
import { Clock } from '../infrastructure/clock.js'
import { EVENT_STORE } from '../infrastructure/tokens.js'
import { DeclareGapHandler } from './commands/declare-gap.handler.js'
import { ResolveGapsHandler } from './commands/resolve-gaps.handler.js'
import { CoverageController } from './coverage.controller.js'
import { DeclarationsController } from './declarations.controller.js'
import { ListCoverageGapsHandler } from './queries/list-coverage-gaps.handler.js'

const coverageProvider = provide(
  Coverage,
  { store: EVENT_STORE, tracker: RunTracker, clock: Clock, logger: LOGGER },
  ({ store, tracker, clock, logger }) => {
    const coverage = new Coverage({ store, tracker, now: () => Date.parse(clock.now()), logger: logger.child({ context: 'coverage' }) })
    registerGauge(
      'room_ledger_silent_instances',
      'Other instances that may hold callbacks which the ledger lacks',
      () => coverage.silentInstances.length,
    )
    return coverage
  },
)

/** Reports when the ledger may have missed callbacks. */
@Global()
@Module({
  imports: [AuditModule],
  controllers: [CoverageController, DeclarationsController],
  providers: [coverageProvider, ListCoverageGapsHandler, DeclareGapHandler, ResolveGapsHandler],
  exports: [Coverage],
})
export class CoverageModule {}
