import type { ReadConsistencyService } from '../src/infrastructure/read-consistency.service.js'

/** Replaces `ReadConsistencyService` in tests whose read models are already up to date. */
export const readConsistencyStub = {
  waitForLedger: async () => undefined,
  waitForIndex: async () => undefined,
  indexLag: async () => ({}),
} as unknown as ReadConsistencyService
