import fc from 'fast-check'
import { decideFact, decideObservation, foldRoom, getReportedOwners, type Fact, type RoomState } from '../src/index.js'
import { append, at, buildObservation } from './fixtures.js'

/** What really happened to a room at the vendor, and what the ledger came to know of it. */
export interface VendorHistory {
  /** `owner: null`: the room was gone from then on. */
  readonly truth: readonly { readonly ms: number; readonly owner: string | null }[]
  readonly ledger: RoomState
  /** Milliseconds: when the last look was made. */
  readonly end: number
}

type Fate = 'arrives' | 'late' | 'twice' | 'lost'
const fate = fc.constantFrom<Fate>('arrives', 'arrives', 'arrives', 'late', 'twice', 'lost')
const action = fc.constantFrom('give', 'give', 'give', 'rename', 'rename', 'destroy', 'look')
/** Up to three changes in a row are lost in an outage, beside those that are lost one by one. */
const steps = fc.array(fc.tuple(action, fate, fc.nat(12), fc.integer({ min: 1, max: 400 })), { minLength: 2, maxLength: 16 })

/** A vendor that gives the room to somebody new each time, with callbacks that are lost, late or sent twice, and looks in between. */
export const vendorHistories: fc.Arbitrary<VendorHistory> = steps.map((drawn) => {
  const truth: { ms: number; owner: string | null }[] = []
  const late: { fact: Fact; ms: number; id: string; due: number }[] = []
  let ledger = foldRoom([])
  let [now, accounts, outage, name] = [0, 0, 0, 'First']
  const roomId = 'r'
  const tell = (fact: Fact, ms: number, id: string): void => {
    const incoming = { id, fact, occurredAt: at(ms), timeSource: 'eventTime', source: 'callback', ours: false } as const
    ledger = append(ledger, decideFact(ledger, { ...incoming, actor: { kind: 'account', id: 'somebody' } }), now)
  }
  const seen = (): void => {
    const owner = truth.at(-1)?.owner ?? null
    const answer = owner === null ? { exists: false } : { exists: true, owner, info: { roomName: name } }
    now += 1
    ledger = append(ledger, decideObservation(ledger, buildObservation(answer, now)), now)
    now += 1
  }
  for (const [index, [kind, drawnFate, length, ms]] of drawn.entries()) {
    now += ms
    for (const one of late.filter(({ due }) => due <= index)) {
      tell(one.fact, one.ms, one.id)
      late.splice(late.indexOf(one), 1)
    }
    if (kind === 'look') {
      seen()
      continue
    }
    const before = truth.at(-1)?.owner ?? null
    let fact: Fact
    if (before === null || kind === 'give') {
      const to = `account-${(accounts += 1)}`
      truth.push({ ms: now, owner: to })
      fact =
        before === null
          ? { type: 'RoomCreated', data: { roomId, owner: to, info: { roomName: name } } }
          : { type: 'OwnerChanged', data: { roomId, from: before, to } }
    } else if (kind === 'rename') {
      name = `Name ${index}`
      fact = { type: 'RoomUpdated', data: { roomId, info: { roomName: name } } }
    } else {
      truth.push({ ms: now, owner: null })
      fact = { type: 'RoomDestroyed', data: { roomId, cause: 'DestroyByUser', lastInfo: { owner: before, roomName: name } } }
    }
    if (outage === 0 && length <= 3) {
      outage = length
    }
    const isLost = drawnFate === 'lost' || outage > 0
    outage = Math.max(0, outage - 1)
    const id = `callback-${String(index).padStart(2, '0')}`
    if (isLost) {
      continue
    }
    if (drawnFate === 'late') {
      late.push({ fact, ms: now, id, due: index + 3 })
    } else {
      tell(fact, now, id)
    }
    if (drawnFate === 'twice') {
      tell(fact, now, id)
    }
  }
  now += 1
  seen()
  return { truth, ledger, end: now }
})

/** `null`: nobody. */
export const getTrueOwnerAt = ({ truth }: VendorHistory, ms: number): string | null =>
  truth.findLast((change) => change.ms <= ms)?.owner ?? null

/**
 * Whether anything that the ledger has was said of a room, or of its owner, between a moment and the end of that life. A change that was lost, and
 * after which nobody ever named an owner, leaves no trace; nor does a life of which everything was lost.
 */
export const hasEvidenceOfOwner = ({ truth, ledger }: VendorHistory, ms: number, isOwnerNamed: boolean): boolean => {
  const gone = truth.find((change) => change.ms > ms && change.owner === null)?.ms ?? Infinity
  return ledger.facts.some((fact) => {
    const time = Date.parse(fact.metadata.occurredAt) - Date.parse(at(0))
    return time > ms && time <= gone && (!isOwnerNamed || getReportedOwners(fact).to !== undefined)
  })
}

/** Right before, at and after each change of owner: there a wrong answer shows. */
export const getTimesAroundOwnerChanges = ({ truth }: VendorHistory): readonly number[] => truth.flatMap(({ ms }) => [ms - 1, ms, ms + 1])
