// @ts-check

// One entry per fact of a room, to ownerTrail-{roomId}: whom it names as owner, and as the owner before. Entries stand in the
// order of recording. Intervals, links and gaps need the order of happening: they are worked out on reading, over these
// entries; so there is no state to keep.
//
// Stays within the JavaScript that EventStoreDB 22.10 knows; no clock, no randomness.

const tellOfOwners = ['RoomCreated', 'OwnerChanged', 'RoomObserved', 'RoomDestroyed']

const record = createHandler('ownerTrail', 'OwnerTrailEntry', (entry, event) => {
  // The others may have very many values, which take long to read.
  const data = tellOfOwners.indexOf(event.eventType) < 0 ? {} : parsed(event.bodyRaw)
  copy(data, ['from', 'to', 'exists', 'cause'], entry)
  const owner = data.owner ?? (data.lastInfo ?? {}).owner
  if (owner !== undefined) entry.to = owner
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
