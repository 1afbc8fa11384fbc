/** Holds verified callbacks on disk while the store cannot take them. Start with `callback-intake.ts`. */
export { CallbackIntake } from './callback-intake.js'
export { drainInbox, type DrainedCallback } from './drain-inbox.js'
export { getInboxPath, listDamagedInboxFiles, readInboxBacklog, type InboxBacklog } from './inbox-file.js'
export { Inbox, InboxInUseError, InboxUnavailableError } from './inbox.js'
export { describeInboxRemainder } from './describe-remainder.js'
