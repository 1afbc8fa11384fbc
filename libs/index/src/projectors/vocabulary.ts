/**
 * The field names and values that `packJson` stores in one byte. The list is fixed, so it never contains anything that an erasure must
 * remove. A missing word only costs space. Stored rows refer to a word by its index: add words at the end (up to 176 in total), and
 * increment the format version of the room index.
 */
export const vocabulary: readonly string[] = `
  id type data metadata roomId roomName life revision eventId eventIds operationId account accounts actor kind role reason status
  at from to since until after by sinceWithin untilWithin occurredAt occurredAfter recordedAt knownAt claimedAt
  source timeSource eventTime createTime requestTime received callback command reconciliation system apiKey imported
  link first continuous gap inferred late requestedBy onBehalfOf requester on-behalf-of
  live ended startedAt startedWithin endedAt endedWithin seconds cause owners uncertain DestroyByUser DestroyBySystem Superseded
  statistics statisticsSource totalViewers totalGiftsSent totalGiftCoins totalUniqueGiftSenders totalLikesReceived
  onAirPeriods onAirWarnings seat seats index online endedBy left-seat offline room-ended owner-never-seated report-missing
  SeatsChanged PresenceChanged Enter Leave HeartbeatInterrupt HeartbeatRecover
  RoomCreated RoomUpdated RoomDestroyed RoomObserved OwnerChanged RoomMetadataSet RoomMetadataDeleted
  routine namedBefore reviews operator-new-to-room owner-gap late-callback
  initiator owner other unknown isTakedown outside-action
`
  .trim()
  .split(/\s+/)
