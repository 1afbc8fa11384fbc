import * as fc from 'fast-check'
import { decideVendorEvent, decideObservation, foldRoom, getReportedOwners, type Fact, type RoomState } from '../../src/index.js'
import { append, at, buildObservation } from './fixtures.js'

/** What really happened to a room at the vendor, and what the ledger recorded about it. */
export interface VendorHistory {
  /** The true owner changes. An `owner` of `null` means that the room was destroyed. */
  readonly truth: readonly { readonly ms: number; readonly owner: string | null }[]
  readonly ledger: RoomState
  /** The time of the last check, in milliseconds. */
  readonly end: number
}

type Delivery = 'arrives' | 'late' | 'twice' | 'lost'
const delivery = fc.constantFrom<Delivery>('arrives', 'arrives', 'arrives', 'late', 'twice', 'lost')
const action = fc.constantFrom('give', 'give', 'give', 'rename', 'rename', 'destroy', 'check')
/** In addition to individually lost callbacks, an outage loses up to three in a row. */
const steps = fc.array(fc.tuple(action, delivery, fc.nat(12), fc.integer({ min: 1, max: 400 })), { minLength: 2, maxLength: 16 })

/** Simulates a vendor whose callbacks may be lost, late, or duplicated, with occasional checks. Each owner is a new account. */
export const arbitraryVendorHistories: fc.Arbitrary<VendorHistory> = steps.map((generatedSteps) => {
  const truth: { ms: number; owner: string | null }[] = []
  const lateCallbacks: { fact: Fact; ms: number; id: string; due: number }[] = []
  let ledger = foldRoom([])
  let [now, accountCount, remainingLosses, roomName] = [0, 0, 0, 'First']
  const roomId = 'r'
  const deliverCallback = (fact: Fact, ms: number, id: string): void => {
    const incoming = { id, fact, occurredAt: at(ms), timeSource: 'eventTime', source: 'callback', ours: false } as const
    ledger = append(ledger, decideVendorEvent(ledger, { ...incoming, actor: { kind: 'account', id: 'somebody' } }), now)
  }
  const runCheck = (): void => {
    const owner = truth.at(-1)?.owner ?? null
    const response = owner === null ? { exists: false } : { exists: true, owner, info: { roomName } }
    now += 1
    ledger = append(ledger, decideObservation(ledger, buildObservation(response, now)), now)
    now += 1
  }
  for (const [index, [kind, deliveryKind, outageLength, ms]] of generatedSteps.entries()) {
    now += ms
    for (const callback of lateCallbacks.filter(({ due }) => due <= index)) {
      deliverCallback(callback.fact, callback.ms, callback.id)
      lateCallbacks.splice(lateCallbacks.indexOf(callback), 1)
    }
    if (kind === 'check') {
      runCheck()
      continue
    }
    const previousOwner = truth.at(-1)?.owner ?? null
    let fact: Fact
    if (previousOwner === null || kind === 'give') {
      const to = `account-${(accountCount += 1)}`
      truth.push({ ms: now, owner: to })
      fact =
        previousOwner === null
          ? { type: 'RoomCreated', data: { roomId, owner: to, info: { roomName } } }
          : { type: 'OwnerChanged', data: { roomId, from: previousOwner, to } }
    } else if (kind === 'rename') {
      roomName = `Name ${index}`
      fact = { type: 'RoomUpdated', data: { roomId, info: { roomName } } }
    } else {
      truth.push({ ms: now, owner: null })
      fact = { type: 'RoomDestroyed', data: { roomId, cause: 'DestroyByUser', lastInfo: { owner: previousOwner, roomName } } }
    }
    if (remainingLosses === 0 && outageLength <= 3) {
      remainingLosses = outageLength
    }
    const isLost = deliveryKind === 'lost' || remainingLosses > 0
    remainingLosses = Math.max(0, remainingLosses - 1)
    const id = `callback-${String(index).padStart(2, '0')}`
    if (isLost) {
      continue
    }
    if (deliveryKind === 'late') {
      lateCallbacks.push({ fact, ms: now, id, due: index + 3 })
    } else {
      deliverCallback(fact, now, id)
    }
    if (deliveryKind === 'twice') {
      deliverCallback(fact, now, id)
    }
  }
  now += 1
  runCheck()
  return { truth, ledger, end: now }
})

/** Returns the true owner at `ms`, or `null` if the room did not exist. */
export const getTrueOwnerAt = ({ truth }: VendorHistory, ms: number): string | null =>
  truth.findLast((change) => change.ms <= ms)?.owner ?? null

/**
 * True if the ledger has an event about the room between `ms` and the end of that broadcast. With `isOwnerNamed`, the event must mention
 * the owner. Without such an event, the ledger cannot detect a lost owner change or an entirely lost broadcast.
 */
export const hasEvidenceOfOwner = ({ truth, ledger }: VendorHistory, ms: number, isOwnerNamed: boolean): boolean => {
  const destroyedMs = truth.find((change) => change.ms > ms && change.owner === null)?.ms ?? Infinity
  return ledger.facts.some((fact) => {
    const time = Date.parse(fact.metadata.occurredAt) - Date.parse(at(0))
    return time > ms && time <= destroyedMs && (!isOwnerNamed || getReportedOwners(fact).to !== undefined)
  })
}

/** Returns the times just before, at, and just after each owner change, where errors are most likely to show. */
export const getTimesAroundOwnerChanges = ({ truth }: VendorHistory): readonly number[] => truth.flatMap(({ ms }) => [ms - 1, ms, ms + 1])
