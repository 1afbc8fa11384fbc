import { isAccountValue, type BodyValue } from '#formats'

export const isRoomIdValue = ({ field, kind }: BodyValue): boolean => kind !== 'key' && /Room_?Ids?(_?List)?$/i.test(field)

/**
 * Returns true for text that a user could have entered. A JSON key counts too, unless it looks like one of the vendor's field names. For
 * example, the key `ann_score` counts, but `RoomName` does not.
 */
export const isTextValue = (value: BodyValue): boolean => {
  if (value.kind === 'key') {
    return !/^[A-Z][A-Za-z_]*$/.test(value.text)
  }
  return value.kind === 'string' && !isAccountValue(value) && !isRoomIdValue(value) && !/^(CallbackCommand|EventTime)$/.test(value.field)
}

/** Returns the room ID and the `EventTime` of a callback, exactly as they are written in its body. */
export const readRoomAndTime = (values: readonly BodyValue[]): { readonly roomId?: string; readonly eventTime?: string } => {
  const findValue = (name: string): string | undefined => values.find(({ field, kind }) => kind !== 'key' && field === name)?.text
  const roomId = findValue('RoomId')
  const eventTime = findValue('EventTime')
  return { ...(roomId !== undefined && { roomId }), ...(eventTime !== undefined && /^[\d\s:.+TZ-]+$/.test(eventTime) && { eventTime }) }
}
