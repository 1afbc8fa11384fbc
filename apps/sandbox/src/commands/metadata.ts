import { byteLength, callbackCommands, limits } from '#live-engine/wire'
import { illegal, Refusal } from '../refusal.js'
import { inRoom, assertOperator, sendCallback } from '../rooms/world.js'
import { isObject, isStrings } from '../read-json.js'

/** `set_room_metadata`: existing keys are replaced, others added, all or nothing. */
export const setMetadata = inRoom((world, actor, room, { Metadata: given }) => {
  if (!Array.isArray(given) || given.length === 0) throw illegal('Metadata must be an array of Key and Value')
  const entries = given.map(readEntry)
  const before = new Map(room.metadata.map(({ Key, Value }) => [Key, Value]))
  const after = new Map([...before, ...entries.map(({ Key, Value }) => [Key, Value] as const)])
  if (after.size > limits.metadataKeys) throw new Refusal(100500, `more than ${limits.metadataKeys} keys`)
  const total = [...after.values()].reduce((sum, value) => sum + byteLength(value), 0)
  if (total > limits.metadataTotalBytes) throw new Refusal(100502, `all values together are longer than ${limits.metadataTotalBytes} bytes`)
  assertOperator(world, actor, room)
  if ([...after].every(([key, value]) => before.get(key) === value)) return
  room.metadata = [...after].map(([Key, Value]) => ({ Key, Value }))
  sendCallback(world, actor, room, callbackCommands.metadataSet, { RoomId: room.roomId, Metadata: entries })
})

/** `get_room_metadata`: an empty list of keys stands for all. */
export const getMetadata = inRoom((_world, _actor, room, { Keys: keys }) => {
  if (!isStrings(keys)) throw illegal('Keys must be an array of strings')
  return { Metadata: room.metadata.filter(({ Key }) => keys.length === 0 || keys.includes(Key)) }
})

/** `del_room_metadata`: 100503 when none of the keys is there. The callback names those that were. */
export const deleteMetadata = inRoom((world, actor, room, { Keys: keys }) => {
  if (!isStrings(keys)) throw illegal('Keys must be an array of strings')
  const gone = room.metadata.map(({ Key }) => Key).filter((key) => keys.includes(key))
  if (gone.length === 0) throw new Refusal(100503, 'none of the keys exists')
  assertOperator(world, actor, room)
  room.metadata = room.metadata.filter(({ Key }) => !keys.includes(Key))
  sendCallback(world, actor, room, callbackCommands.metadataDeleted, { RoomId: room.roomId, Keys: gone })
})

function readEntry(item: unknown) {
  const { Key, Value } = isObject(item) ? item : {}
  if (typeof Key !== 'string' || typeof Value !== 'string' || Key === '') throw illegal('Key and Value must be strings, Key not empty')
  if (byteLength(Key) > limits.metadataKeyBytes) throw new Refusal(100504, `Key is longer than ${limits.metadataKeyBytes} bytes`)
  if (byteLength(Value) > limits.metadataValueBytes) throw new Refusal(100501, `Value is longer than ${limits.metadataValueBytes} bytes`)
  return { Key, Value }
}
