/** A value from an input file that should be a room ID. It has not been validated yet. */
export interface IdCandidate {
  /** Where the value is in the file, such as `line 3`. */
  readonly location: string
  readonly id: string
}

/** Matches a column or field name that can only mean the room ID, such as `Room ID`, `roomId`, or `房间号`. */
export const isRoomIdHeader = (name: string): boolean => /^(live|(live[\s_-]*)?room|房间|直播间)[\s_-]*(ids?|号):?$/i.test(name)

/** Matches a short column or field name, such as `id` or `room`. Such a name is ambiguous, because it could also be a real room ID. */
export const isAmbiguousIdHeader = (name: string): boolean => /^(ids?|号|rooms?|房间|直播间):?$/i.test(name)

export const quoteId = (id: string): string => JSON.stringify(id.length > 60 ? `${id.slice(0, 60)}…` : id)
