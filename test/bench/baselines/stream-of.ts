import type { Callback } from '../generator/callback.js'

/** Resolves when the callback is on disk. */
export type Append = (stream: string, callback: Callback) => Promise<unknown>

/** Returns the name of the stream for the callback's room. */
export const getStreamName = (callback: Callback): string =>
  `room-${String(callback['RoomId'] ?? (callback['RoomInfo'] as { readonly RoomId: string }).RoomId)}`
