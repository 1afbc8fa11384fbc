import { AccountErasureService, type AccountErasureServiceDeps } from './erasure/erasures.js'
import type { LogTaskRunner } from './log-tasks.js'
import { createRetentionService, type RetentionDeps, type RetentionService } from './retention/retention.js'
import { RewriteRunner, type RewriteRunnerDeps } from './rewrite/rewrite-runner.js'

interface RewriteSettings {
  readonly live: { readonly sdkAppId: number; readonly adminAccount: string; readonly recordOnAir: boolean }
}

/** What the service and every command must provide. */
interface RewriteServicesDeps
  extends
    Required<Pick<RewriteRunnerDeps, 'store' | 'derivedFiles' | 'shutdownSignal' | 'logger'>>,
    Required<Pick<AccountErasureServiceDeps, 'continuity' | 'loadCursorEncoder' | 'confirmOtherInboxes'>> {
  readonly now: () => string
}

/** What only the running service has. A command runs no deliveries, and its retention only finishes interrupted batches. */
interface ServiceParts {
  readonly runLogTask: LogTaskRunner
  readonly erasure: Pick<AccountErasureServiceDeps, 'withDeliveriesPaused' | 'pauseLanes' | 'flushQueuedEvents' | 'onErased'>
  readonly retention: Pick<
    RetentionDeps,
    'days' | 'scope' | 'dataDir' | 'instances' | 'roomIndex' | 'readOldEvents' | 'waitForOtherInstances'
  >
}

export interface RewriteServices {
  readonly runner: RewriteRunner
  readonly erasures: AccountErasureService
  readonly retention: RetentionService
}

/** Builds erasure and retention around the one runner of a process, for the service and for the command line alike. */
export const createRewriteServices = (
  { live }: RewriteSettings,
  { now, logger, ...deps }: RewriteServicesDeps,
  service?: ServiceParts,
): RewriteServices => {
  const shared = {
    ...deps,
    stamp: { sdkAppId: live.sdkAppId, now },
    runLogTask: service?.runLogTask,
    logger: logger.child({ context: 'erasure' }),
  }
  const runner = new RewriteRunner(shared)
  const erasures = new AccountErasureService(
    { ...shared, adminAccount: live.adminAccount, recordsOnAir: live.recordOnAir, ...service?.erasure },
    runner,
  )
  const retention = createRetentionService(
    { ...shared, days: 0, ...service?.retention, logger: logger.child({ context: 'retention' }) },
    runner,
  )
  return { runner, erasures, retention }
}
