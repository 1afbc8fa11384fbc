import { createWorld, type World } from './world.js'

/**
 * Starts a service for the tests of `npm test`, which must also pass on an overloaded machine. With the default settings, a slow moment
 * would leave a command unresolved, or divert a callback to the inbox, where the next read does not see it.
 */
export const createFlowWorld = (settings: Record<string, string> = {}): Promise<World> =>
  createWorld({ LIVE_TIMEOUT_MS: '30000', LIVE_CALLBACK_INBOX_MB: '0', ...settings }, { callbackTimeoutMs: 120_000 })
