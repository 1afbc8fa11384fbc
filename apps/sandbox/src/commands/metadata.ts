import { byteLength, callbackCommands, vendorLimits } from '#live-engine/wire'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import { withRoom, assertOperator, sendCallback } from '../rooms/context.js'
import { isJsonObject, isStringArray } from '../read-json.js'

/** `set_room_metadata`: existing keys are replaced, others added, all or nothing. */
export const setMetadata = withRoom((world, actor, room, { Metadata: given }) => {
  if (!Array.isArray(given) || given.length === 0) {
    throw invalidParameterError('Metadata must be an array of Key and Value')
  }
  const entries = given.map(readEntry)
  const before = new Map(room.metadata.map(({ Key, Value }) => [Key, Value]))
  const after = new Map([...before, ...entries.map(({ Key, Value }) => [Key, Value] as const)])
  if (after.size > vendorLimits.metadataKeys) {
    throw new VendorApiError(100500, `more than ${vendorLimits.metadataKeys} keys`)
  }
  const total = [...after.values()].reduce((sum, value) => sum + byteLength(value), 0)
  if (total > vendorLimits.metadataTotalBytes) {
    throw new VendorApiError(100502, `all values together are longer than ${vendorLimits.metadataTotalBytes} bytes`)
  }
  assertOperator(world, actor, room)
  if ([...after].every(([key, value]) => before.get(key) === value)) {
    return
  }
  room.metadata = [...after].map(([Key, Value]) => ({ Key, Value }))
  sendCallback(world, actor, room, callbackCommands.metadataSet, { RoomId: room.roomId, Metadata: entries })
})

/** `get_room_metadata`: an empty list of keys stands for all. */
export const getMetadata = withRoom((_world, _actor, room, { Keys: keys }) => {
  if (!isStringArray(keys)) {
    throw invalidParameterError('Keys must be an array of strings')
  }
  return { Metadata: room.metadata.filter(({ Key }) => keys.length === 0 || keys.includes(Key)) }
})

/** `del_room_metadata`: 100503 when none of the keys is there. The callback names those that were. */
export const deleteMetadata = withRoom((world, actor, room, { Keys: keys }) => {
  if (!isStringArray(keys)) {
    throw invalidParameterError('Keys must be an array of strings')
  }
  const gone = room.metadata.map(({ Key }) => Key).filter((key) => keys.includes(key))
  if (gone.length === 0) {
    throw new VendorApiError(100503, 'none of the keys exists')
  }
  assertOperator(world, actor, room)
  room.metadata = room.metadata.filter(({ Key }) => !keys.includes(Key))
  sendCallback(world, actor, room, callbackCommands.metadataDeleted, { RoomId: room.roomId, Keys: gone })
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
