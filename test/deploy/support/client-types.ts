// The package test compiles this file against the installed package. It is never run.
import { createLedgerClient, LedgerError, type FeedEvent, type Schemas } from 'room-ledger/client'

const ledger = createLedgerClient({ url: 'https://ledger.example.org', apiKey: 'key' })

export async function checkMethods(): Promise<void> {
  const room: Schemas['Room'] = await ledger.getRoom({ roomId: 'live-42' })
  const operation = await ledger.changeOwner({ roomId: room.roomId, newOwner: 'ben' }, { headers: { Prefer: 'wait=5' } })
  const csv: string = await ledger.listBroadcasts({ format: 'csv', minPosition: operation.position })
  const broadcasts: Schemas['Broadcast'][] = (await ledger.listBroadcasts()).items
  const stream: ReadableStream = await ledger.exportEvents()
  const nothing: undefined = await ledger.deleteConsumer({ name: 'reports' })
  await ledger.getRoomHistory({ roomId: 'live-42', from: Date.now() - 60_000, to: new Date(), types: ['OwnerChanged'] })
  console.log(csv, broadcasts, stream, nothing)

  // @ts-expect-error -- roomId is required
  await ledger.getRoom()
  // @ts-expect-error -- newOwner is required
  await ledger.changeOwner({ roomId: 'live-42' })
  // @ts-expect-error -- the filter is misspelled
  await ledger.listRooms({ ownr: 'anna' })
  // @ts-expect-error -- getRoom does not return a list
  ledger.paginate('getRoom', { roomId: 'live-42' })
}

export async function checkIterators(): Promise<void> {
  for await (const owner of ledger.paginate('getRoomOwners', { roomId: 'live-42' })) {
    console.log(owner.link satisfies string)
  }
  for await (const page of ledger.pages('listRooms')) {
    console.log(page.recordedUntil)
  }
  for await (const event of ledger.followEvents({ types: ['OwnerChanged'] })) {
    console.log(event.data.to satisfies string)
  }
  const events: FeedEvent[] = (await ledger.listEvents()).events
  for (const event of events) {
    if (event.type === 'room-ledger.OwnerChanged') {
      console.log(event.data.to satisfies string)
      // @ts-expect-error -- only other events have this field
      console.log(event.data.cause)
    }
  }
}

export async function checkWatch(): Promise<void> {
  for await (const room of ledger.watch(() => ledger.getRoom({ roomId: 'live-42' }), { signal: AbortSignal.timeout(1_000) })) {
    console.log(room satisfies Schemas['Room'])
  }
}

export async function checkSummaryCursor(): Promise<void> {
  await ledger.sumBroadcasts({ by: 'ending', endedFrom: Date.now(), endedTo: new Date() })
  const { nextCursor } = await ledger.sumBroadcasts()
  if (nextCursor) {
    await ledger.sumBroadcasts({ cursor: nextCursor })
    await ledger.sumBroadcasts({ cursor: Number(nextCursor) })
  }
}

export const isDestroyed = (error: unknown): boolean => error instanceof LedgerError && error.type === '/problems/room-destroyed'
// @ts-expect-error -- no problem has this type
export const isMisspelled = (error: LedgerError): boolean => error.type === '/problems/room-destoyed'
