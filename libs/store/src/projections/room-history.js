// @ts-check

// The room history projection. For each fact, it emits one entry to `roomHistory-{roomId}` with the field values that the fact reports. The
// helpers are in `shared.js`.
//
// Entries are emitted in the order in which the facts were recorded. Everything that depends on other facts (`life`, `before`, `applied`,
// and `late`) is computed when the entries are read. A late fact therefore never makes an entry wrong, and the projection needs no state.

/**
 * An entry lists at most this many values, and counts the rest in `omitted`. The vendor allows far fewer. Without a limit, one oversized
 * fact could exceed the 250 ms that EventStoreDB allows per event.
 */
const maxValuesPerEntry = 128

/**
 * Lists a fact's values as pairs of field name and value. A deleted metadata key has the value null. The value of `admin.{account}` is true
 * if the account was added as an admin, and false if it was removed.
 * @type {(type: string, data: RoomEventData) => [string, RoomValue][]}
 */
const listValues = (type, data) => {
  /** @type {[string, RoomValue][]} */
  const values = []
  const info = data.info ?? {}
  const lastInfo = data.lastInfo ?? {}
  const metadataEntries = data.entries ?? {}
  const owner = type === 'OwnerChanged' ? data.to : (data.owner ?? lastInfo.owner)

  if (owner !== undefined) {
    values.push(['owner', owner])
  }
  for (const name of Object.keys(info)) {
    values.push([name, info[name]])
  }
  for (const name of Object.keys(lastInfo)) {
    if (name !== 'owner' && name !== 'viewCount') {
      values.push([name, lastInfo[name]])
    }
  }
  for (const key of Object.keys(metadataEntries)) {
    values.push(['metadata.' + key, metadataEntries[key]])
  }
  for (const key of data.keys ?? []) {
    values.push(['metadata.' + key, null])
  }
  for (const account of data.admins ?? []) {
    values.push(['admin.' + account, data.change === 'add'])
  }
  return values
}

const handleFact = createHandler('roomHistory', 'RoomHistoryEntry', (entry, event) => {
  const data = parseJson(event.bodyRaw)
  copyDefinedFields(data, ['from', 'exists'], entry)
  const values = listValues(event.eventType, data)
  entry.values = values.slice(0, maxValuesPerEntry)
  if (values.length > maxValuesPerEntry) {
    entry.omitted = values.length - maxValuesPerEntry
  }
})

fromCategory('room').when({
  RoomCreated: handleFact,
  RoomUpdated: handleFact,
  OwnerChanged: handleFact,
  RoomDestroyed: handleFact,
  RoomMetadataSet: handleFact,
  RoomMetadataDeleted: handleFact,
  RoomAdminsChanged: handleFact,
  RoomObserved: handleFact,
})
