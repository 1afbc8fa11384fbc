import type { FastifyRequest } from 'fastify'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { getQueryDeadline } from '../common/query-deadline.js'
import type { ErasureSync } from '../erasure/erasure-sync.service.js'
import type { ReadConsistencyService, ReadShortfall } from '../infrastructure/read-consistency.service.js'
import { findResponseContent, readQueryTime, type CompletenessRules, type RawQuery } from './route-rules.js'

/** Makes a request wait for its data before the handler runs, until the request's deadline. */
export class QueryGate {
  constructor(
    private readonly erasureSync: Pick<ErasureSync, 'waitUntilCurrent' | 'assertRecentPoll' | 'isAloneInOutage'>,
    private readonly readConsistency: ReadConsistencyService,
  ) {}

  /**
   * Waits until this instance has applied the erasures of the others. It runs for every authenticated request, and before the access log,
   * whose entry could otherwise name an erased account.
   * @throws Problem 503
   */
  async waitForErasures(request: FastifyRequest): Promise<void> {
    if (!(await this.erasureSync.waitUntilCurrent(getQueryDeadline(request)))) {
      unwrapOrThrow({ refused: 'not-caught-up' } as const)
    }
  }

  /**
   * Waits for the data that a query needs, and returns what is still missing.
   * @throws Problem 400 for an invalid `minPosition`, or 503
   * @throws StoreUnavailableError if this instance is cut off from the store
   */
  async waitForData(request: FastifyRequest, rules: CompletenessRules): Promise<ReadShortfall> {
    const deadline = getQueryDeadline(request)
    const query = request.query as RawQuery
    await this.erasureSync.assertRecentPoll(deadline, rules)
    const options = {
      readsIndex: rules.readsIndex,
      looksUpInIndex: rules.looksUpInIndex,
      // A file waits for the inbox and the index, unless it has nothing from them.
      content: rules.dependsOnInbox || rules.readsIndex ? findResponseContent(rules, query) : 'records',
      minPosition: query['minPosition']?.toString(),
      isPoll: readQueryTime(query, 'recordedSince') !== null,
      // The callback report describes this instance, and would otherwise present a store outage as a lagging index.
      ignoresOtherInstances: rules.worksWithoutStore || this.erasureSync.isAloneInOutage,
    }
    return unwrapOrThrow(await this.readConsistency.beginRead(options, deadline))
  }
}
