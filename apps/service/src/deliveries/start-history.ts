import type { StartHistory } from '#feed/deliveries'
import { CoverageReader } from '#ledger/coverage'
import type { Inbox } from '#ledger/inbox'
import type { EventLog } from '#store'

/** Use it before this instance has reported its run, or drained its inbox. */
export const createStartHistory = (log: EventLog, inbox: Inbox): StartHistory => ({
  readPreviousStart: async () => {
    const reader = new CoverageReader(log, Date.now)
    // A damaged or denied coverage stream must not keep the service from starting.
    await reader.refresh().catch(() => undefined)
    return reader.runs.reduce((latest, { startedAt }) => Math.max(latest, startedAt), 0)
  },
  hasInboxBacklog: (target) => {
    const entry = inbox.findUnforwarded(target, 0)
    return entry !== undefined && entry.id <= inbox.lastIdAtOpen
  },
})
