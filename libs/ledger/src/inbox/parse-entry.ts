import { createCallbackReader, memberStateCallbackType, seatsChangedCallbackType, type ParsedCallback } from '#live-engine'
import { isPlausibleTime } from '#room'
import { parseCallback } from '../callbacks/parse-callback.js'
import type { CallbackReceiver } from '../callbacks/receive-callbacks.js'
import type { InboxEntry, ParsingSettings } from './inbox-file.js'

/** Parses an entry as the process that acknowledged it did, whatever the settings of the process that drains it. */
export const parseEntry = (entry: InboxEntry, receiver: Pick<CallbackReceiver, 'parse'>): ParsedCallback => {
  if (entry.settings) {
    return parseWith(entry, entry.settings)
  }
  const parsed = receiver.parse(entry.callback)
  if (parsed.kind !== 'ignored' || parsed.onAir) {
    return parsed
  }
  // Version 0.3.0 put only callbacks that it would store into the inbox, so this one was either kept or recorded as an on-air event. The
  // body of a member callback names viewers, so it is kept only if its durable forwarding shows that it was meant to be.
  const { command } = parsed
  const recordOnAir = command === seatsChangedCallbackType || (command === memberStateCallbackType && !entry.forwarding)
  return parseWith(entry, { adminAccount: '', keep: recordOnAir ? [] : [command], recordOnAir })
}

const parseWith = ({ callback, sdkAppId }: InboxEntry, settings: ParsingSettings): ParsedCallback =>
  parseCallback(createCallbackReader({ ...settings, sdkAppId, isPlausible: isPlausibleTime }), callback, callback.receivedAt)
