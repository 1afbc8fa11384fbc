// @ts-check

// One entry per fact of a room, to roomHistory-{roomId}: the values that it carries, by field. Entries stand in the order of
// recording. What depends on other facts (life, before, applied, late) is worked out on reading, over these entries: so a late
// fact can never leave a wrong entry behind, and there is no state to keep.
//
// A fact of more than valuesTaken values shows the first of them, and how many it leaves out: the vendor allows far fewer, and
// with all of them EventStoreDB would run out of the 250 ms that it gives to an event.
//
// Stays within the JavaScript that EventStoreDB 22.10 knows; no clock, no randomness.

const valuesTaken = 128

/** @type {(type: string, data: RoomEventData) => [string, RoomValue][]} Admins: whether they are one; metadata: null where deleted. */
const valuesOf = (type, data) => {
  /** @type {[string, RoomValue][]} */
  const values = []
  const last = data.lastInfo ?? {}
  const owner = type === 'OwnerChanged' ? data.to : (data.owner ?? last.owner)
  if (owner !== undefined) values.push(['owner', owner])
  const info = data.info ?? {}
  for (const name of Object.keys(info)) values.push([name, info[name]])
  for (const name of Object.keys(last)) if (name !== 'owner' && name !== 'viewCount') values.push([name, last[name]])
  const entries = data.entries ?? {}
  for (const key of Object.keys(entries)) values.push(['metadata.' + key, entries[key]])
  for (const key of data.keys ?? []) values.push(['metadata.' + key, null])
  for (const account of data.admins ?? []) values.push(['admin.' + account, data.change === 'add'])
  return values
}

const record = createHandler('roomHistory', 'RoomHistoryEntry', (entry, event) => {
  const data = parsed(event.bodyRaw)
  copy(data, ['from', 'exists'], entry)
  const values = valuesOf(event.eventType, data)
  entry.values = values.slice(0, valuesTaken)
  if (values.length > valuesTaken) entry.omitted = values.length - valuesTaken
})

fromCategory('room').when({
  RoomCreated: record,
  RoomUpdated: record,
  OwnerChanged: record,
  RoomDestroyed: record,
  RoomMetadataSet: record,
  RoomMetadataDeleted: record,
  RoomAdminsChanged: record,
  RoomObserved: record,
})
