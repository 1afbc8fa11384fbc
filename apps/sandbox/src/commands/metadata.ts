import { byteLength, callbackCommands, limits } from '#live-engine/wire'
import { done, illegal, refuse, type Refusal } from '../outcome.js'
import { inRoom, checkOperator, sendCallback } from '../rooms/world.js'
import { isObject, isStrings } from '../read-json.js'

type Entry = { Key: string; Value: string }

/** `set_room_metadata`: existing keys are replaced, others added, all or nothing. */
export const setMetadata = inRoom((world, actor, room, body) => {
  const entries = readEntries(body['Metadata'])
  if (!Array.isArray(entries)) return entries
  const before = new Map(room.metadata.map(({ Key, Value }) => [Key, Value]))
  const after = new Map([...before, ...entries.map(({ Key, Value }) => [Key, Value] as const)])
  if (after.size > limits.metadataKeys) return refuse(100500, `more than ${limits.metadataKeys} keys`)
  const total = [...after.values()].reduce((sum, value) => sum + byteLength(value), 0)
  if (total > limits.metadataTotalBytes) return refuse(100502, `all values together are longer than ${limits.metadataTotalBytes} bytes`)
  const refusal = checkOperator(world, actor, room)
  if (refusal) return refusal
  if ([...after].every(([key, value]) => before.get(key) === value)) return done()
  room.metadata = [...after].map(([Key, Value]) => ({ Key, Value }))
  return sendCallback(world, actor, room, callbackCommands.metadataSet, { RoomId: room.roomId, Metadata: entries })
})

/** `get_room_metadata`: an empty list of keys stands for all. */
export const getMetadata = inRoom((_world, _actor, room, { Keys: keys }) => {
  if (!isStrings(keys)) return illegal('Keys must be an array of strings')
  return done({ Metadata: room.metadata.filter(({ Key }) => keys.length === 0 || keys.includes(Key)) })
})

/** `del_room_metadata`: 100503 when none of the keys is there. The callback names those that were. */
export const deleteMetadata = inRoom((world, actor, room, { Keys: keys }) => {
  if (!isStrings(keys)) return illegal('Keys must be an array of strings')
  const gone = room.metadata.map(({ Key }) => Key).filter((key) => keys.includes(key))
  if (gone.length === 0) return refuse(100503, 'none of the keys exists')
  const refusal = checkOperator(world, actor, room)
  if (refusal) return refusal
  room.metadata = room.metadata.filter(({ Key }) => !keys.includes(Key))
  return sendCallback(world, actor, room, callbackCommands.metadataDeleted, { RoomId: room.roomId, Keys: gone })
})

function readEntries(value: unknown): Entry[] | Refusal {
  if (!Array.isArray(value) || value.length === 0) return illegal('Metadata must be an array of Key and Value')
  const entries: Entry[] = []
  for (const item of value as unknown[]) {
    if (!isObject(item) || typeof item['Key'] !== 'string' || typeof item['Value'] !== 'string' || item['Key'] === '') {
      return illegal('Key and Value must be strings, Key not empty')
    }
    const { Key, Value } = item as Entry
    if (byteLength(Key) > limits.metadataKeyBytes) return refuse(100504, `Key is longer than ${limits.metadataKeyBytes} bytes`)
    if (byteLength(Value) > limits.metadataValueBytes) return refuse(100501, `Value is longer than ${limits.metadataValueBytes} bytes`)
    entries.push({ Key, Value })
  }
  return entries
}
