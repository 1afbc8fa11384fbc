import type { CallbackEvidence } from './events.js'

/** Identifies a callback for forwarding. The key is the same in the inbox, in the store, and for every duplicate. */
export const getForwardingKey = ({ command, bodySha256, contentSha256 = bodySha256 }: CallbackEvidence): string =>
  `${contentSha256} ${command}`
