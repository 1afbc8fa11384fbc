// @ts-check

// The owner trail projection. For each fact, it emits one entry to `ownerTrail-{roomId}` with the owner (`to`) and the previous owner
// (`from`), if the fact names them. The helpers are in `shared.js`.
//
// Entries are emitted in the order in which the facts were recorded. Ownership intervals, links, and gaps depend on the order in which the
// facts occurred, so they are computed when the entries are read. The projection therefore needs no state.

const eventTypesWithOwner = ['RoomCreated', 'OwnerChanged', 'RoomObserved', 'RoomDestroyed']

const handleFact = createHandler('ownerTrail', 'OwnerTrailEntry', (entry, event) => {
  // Do not parse the other event types. They name no owner, and they can be large.
  const data = eventTypesWithOwner.indexOf(event.eventType) < 0 ? {} : parseJson(event.bodyRaw)
  copyDefinedFields(data, ['from', 'to', 'exists', 'cause'], entry)
  const owner = data.owner ?? (data.lastInfo ?? {}).owner
  if (owner !== undefined) {
    entry.to = owner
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
