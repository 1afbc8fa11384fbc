import {
  describeInboxRemainder,
  drainInbox,
  getInboxPath,
  Inbox,
  InboxInUseError,
  readInboxBacklog,
  type InboxBacklog,
} from '#ledger/inbox'
import type { Settings } from '#platform/settings'
import { createLocalReceiver, type LocalLedger } from './local-receiver.js'
import { logger } from './logger.js'
import { formatCount, UserError } from './run-command.js'

/**
 * Records the callbacks that a stopped service left in its inbox.
 * @param prepare Called once the inbox is locked, before the first callback is recorded.
 * @throws UserError if a service is using the inbox
 */
export const drainLocalInbox = async (settings: Settings, localLedger: LocalLedger, prepare: () => Promise<void>): Promise<void> => {
  try {
    const inbox = new Inbox({ dataDir: settings.dataDir, maxBytes: 0, logger })
    const receiver = createLocalReceiver(settings, localLedger)
    await prepare()
      .then(() => drainInbox({ inbox, receiver, sdkAppId: settings.live.sdkAppId, logger }))
      .finally(() => inbox.close())
  } catch (error) {
    throw error instanceof InboxInUseError ? new UserError(`${error.message}. Nothing was changed.`, { cause: error }) : error
  }
}

/** Returns the backlog, or a sentence that says why it cannot be read. */
export const tryReadBacklog = (dataDir: string): InboxBacklog | string => {
  try {
    return readInboxBacklog(dataDir)
  } catch (error) {
    return `The inbox ${getInboxPath(dataDir)} is damaged or inaccessible (${(error as Error).message}). Start the service to salvage its callbacks.`
  }
}

export const describeBacklog = ({ waiting, oldestReceivedAt }: InboxBacklog): string =>
  `${formatCount(waiting, 'callback')} waiting in the inbox since ${oldestReceivedAt}`

/** Describes the inbox data that an erasure's figures do not cover. */
export const describeLocalInboxRemainder = (dataDir: string): readonly string[] => {
  const backlog = tryReadBacklog(dataDir)
  return typeof backlog === 'string' ? [backlog] : describeInboxRemainder(dataDir, backlog.waiting)
}
