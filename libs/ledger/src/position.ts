import { fromOpaque, toOpaque, type RecordedEvent } from '#store'
import { roomStreamOf } from '#room'

/** Where an event stands, as clients see it: opaque, and the same whichever store holds the ledger. */
export const positionOf = ({ stream, revision }: Pick<RecordedEvent, 'stream' | 'revision'>): string => toOpaque(`${revision}@${stream}`)

/** The same of an event of a room. */
export const positionIn = (roomId: string, revision: number): string => positionOf({ stream: roomStreamOf(roomId), revision })

/** @returns undefined for anything that `positionOf` did not make */
export const decodePosition = (position: string): { readonly stream: string; readonly revision: number } | undefined => {
  const found = /^(\d{1,15})@(.+)$/s.exec(fromOpaque(position) ?? '')
  return found ? { stream: found[2]!, revision: Number(found[1]) } : undefined
}
