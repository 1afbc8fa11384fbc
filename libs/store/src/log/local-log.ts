import type { LogReader } from '../port/event-store.js'
import type { SharedAccess } from '../port/shared-access.js'
import type { StreamRestrictions } from '../port/stream-restrictions.js'

type LocalLogMembers = SharedAccess & StreamRestrictions & Pick<LogReader, 'keepsOriginals' | 'isMasked'>

/** Completes a log that only this process writes to, and that it rewrites in place. Such a log is always up to date, and hides nothing. */
export const createLocalLogMembers = (log: Pick<LogReader, 'readStream' | 'head' | 'wakeFollowers'>): LocalLogMembers => ({
  keepsOriginals: false,
  isMasked: () => false,

  isShared: false,
  syncRewrites: async () => -1n,
  getNewestSeenRewrite: () => -1n,
  logReplacements: { count: 0, check: async () => undefined },
  readStreamsVersion: async () => undefined,
  confirmLeader: async () => undefined,
  wakeFollowers: log.wakeFollowers,
  readFollowedEnd: () => {
    log.wakeFollowers()
    return log.head()
  },

  canHideEvents: false,
  isDeleted: () => false,
  lastScavenge: async () => undefined,
  inspectStream: async (stream) => {
    const [first] = await Array.fromAsync(log.readStream(stream, { limit: 1 }))
    return { restriction: undefined, firstRevision: first?.revision ?? -1 }
  },
  listConfiguredStreams: async () => [],
  isVacated: async () => false,
})
