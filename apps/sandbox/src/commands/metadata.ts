import { byteLength, callbackCommands, vendorLimits } from '#live-engine/wire'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import { withRoom, assertOwnerOrAppAdmin, sendCallback } from '../rooms/context.js'
import { isJsonObject, isStringArray } from '../read-json.js'

/** `set_room_metadata`: atomically overwrites the values of existing keys and adds new keys. */
export const setMetadata = withRoom((context, actor, room, { Metadata: rawEntries }) => {
  if (!Array.isArray(rawEntries) || rawEntries.length === 0) {
    throw invalidParameterError('Metadata must be an array of Key and Value')
  }
  const entries = rawEntries.map(readEntry)
  const before = new Map(room.metadata.map(({ Key, Value }) => [Key, Value]))
  const after = new Map([...before, ...entries.map(({ Key, Value }) => [Key, Value] as const)])
  if (after.size > vendorLimits.metadataKeys) {
    throw new VendorApiError(100500, `more than ${vendorLimits.metadataKeys} keys`)
  }
  const totalBytes = [...after.values()].reduce((sum, value) => sum + byteLength(value), 0)
  if (totalBytes > vendorLimits.metadataTotalBytes) {
    throw new VendorApiError(100502, `all values together are longer than ${vendorLimits.metadataTotalBytes} bytes`)
  }
  assertOwnerOrAppAdmin(context, actor, room)
  if ([...after].every(([key, value]) => before.get(key) === value)) {
    return
  }
  room.metadata = [...after].map(([Key, Value]) => ({ Key, Value }))
  sendCallback(context, actor, room, callbackCommands.metadataSet, { RoomId: room.roomId, Metadata: entries })
})

/** `get_room_metadata`: returns the entries with the requested keys, or all entries if the list of keys is empty. */
export const getMetadata = withRoom((_context, _actor, room, { Keys: keys }) => {
  if (!isStringArray(keys)) {
    throw invalidParameterError('Keys must be an array of strings')
  }
  return { Metadata: room.metadata.filter(({ Key }) => keys.length === 0 || keys.includes(Key)) }
})

/** `del_room_metadata`: fails with 100503 if none of the keys exists. The callback lists only the keys that were deleted. */
export const deleteMetadata = withRoom((context, actor, room, { Keys: keys }) => {
  if (!isStringArray(keys)) {
    throw invalidParameterError('Keys must be an array of strings')
  }
  const deletedKeys = room.metadata.map(({ Key }) => Key).filter((key) => keys.includes(key))
  if (deletedKeys.length === 0) {
    throw new VendorApiError(100503, 'none of the keys exists')
  }
  assertOwnerOrAppAdmin(context, actor, room)
  room.metadata = room.metadata.filter(({ Key }) => !keys.includes(Key))
  sendCallback(context, actor, room, callbackCommands.metadataDeleted, { RoomId: room.roomId, Keys: deletedKeys })
})

function readEntry(item: unknown) {
  const { Key, Value } = isJsonObject(item) ? item : {}
  if (typeof Key !== 'string' || typeof Value !== 'string' || Key === '') {
    throw invalidParameterError('Key and Value must be strings, Key not empty')
  }
  if (byteLength(Key) > vendorLimits.metadataKeyBytes) {
    throw new VendorApiError(100504, `Key is longer than ${vendorLimits.metadataKeyBytes} bytes`)
  }
  if (byteLength(Value) > vendorLimits.metadataValueBytes) {
    throw new VendorApiError(100501, `Value is longer than ${vendorLimits.metadataValueBytes} bytes`)
  }
  return { Key, Value }
}
