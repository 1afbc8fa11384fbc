import { beforeAll, describe, expect, it } from 'vitest'
import { listErrors } from './judge.js'
import { playOnNewLedger } from './on-service.js'
import { faults } from './stories.js'

const transfer = { who: 'staff', kind: 'transfer', value: 'bob' }
const edit = { who: 'staff', kind: 'rename', value: 'blue' }
const takedown = { who: 'staff', kind: 'end' }
const handBack = { who: 'host', kind: 'transfer', value: 'ann' }
const reopen = { who: 'host', kind: 'open' }

const withFault = (step: object, fault: object) => ({ ...step, fault })
const failDuringOutage = (step: object) => [withFault(step, { ...faults.failed, breaksReads: true }), { ...step, afterMs: 6_000 }]
const loseAndRepeat = (step: object) => [withFault(step, faults.lost), { ...step, isReportedAnyway: true }]

/** `callbacks` has the step of the command that each callback names, in the order of the changes. 0 stands for no command. Creates are left out. */
const stories = {
  'a transfer fails during an outage of reads': { steps: failDuringOutage(transfer), callbacks: [2] },
  'an edit fails during an outage of reads': { steps: failDuringOutage(edit), callbacks: [2] },
  'a takedown fails during an outage of reads': { steps: failDuringOutage(takedown), callbacks: [2] },
  'a transfer is accepted but not done': { steps: [withFault(transfer, { hasNoEffect: true }), transfer], callbacks: [2] },
  'a transfer loses its callback, and the room is handed back': {
    steps: [withFault(transfer, faults.lost), handBack, transfer],
    callbacks: [0, 3],
  },
  "a transfer's callback is 8 s late, and the room is handed back": {
    steps: [withFault(transfer, { callbackDelayMs: 8_000 }), { ...handBack, afterMs: 3_000 }, { ...transfer, afterMs: 3_000 }],
    callbacks: [1, 0, 3],
  },
  'a takedown loses its callback, and the room is opened again': {
    steps: [withFault(takedown, faults.lost), reopen, takedown],
    callbacks: [3],
  },
  "a transfer fails, and its repetition's callback is 20 s late": {
    steps: [withFault(transfer, faults.failed), withFault(transfer, { callbackDelayMs: 20_000 })],
    callbacks: [2],
  },
  "a transfer's callback is still on its way": {
    steps: [withFault(transfer, { callbackDelayMs: 2_000 }), { ...transfer, afterMs: 1_000 }],
    callbacks: [1],
  },
  'an accepted edit loses its callback, and the vendor reports its repetition': { steps: loseAndRepeat(edit), callbacks: [2] },
  'an accepted transfer loses its callback, and the vendor reports its repetition': { steps: loseAndRepeat(transfer), callbacks: [2] },
  'the vendor dates a lone command 4 s after its response': {
    steps: [withFault(transfer, { eventTimeErrorMs: 4_000 })],
    callbacks: [1],
    // The ledger trusts the vendor's time.
    errors: ['the owner after step 1 is ann'],
  },
  'a slow callback without a time arrives just after the repetition': {
    steps: [withFault(transfer, { eventTimeErrorMs: null, callbackDelayMs: 4_500 }), transfer],
    callbacks: [1],
    // A callback without a time is dated by its receipt, so the record cannot tell which command came before the change.
    errors: ['the owner after step 1 is uncertain', 'a finding names command 2 as ambiguous'],
  },
}

describe.for(['sqlite', 'eventstoredb'] as const)('a repeated command on %s', (engine) => {
  let results
  beforeAll(async () => {
    results = await playOnNewLedger(
      Object.values(stories).map(({ steps }) => steps),
      { engine },
    )
  })

  it.for(Object.keys(stories))('gets the credit only for its own change if %s', (name) => {
    const { steps, callbacks, errors = [] } = stories[name]
    const played = results.find(({ story }) => story === steps)

    const findStep = ({ operationId }) => (operationId ? played.steps.findIndex((step) => step.operationId === operationId) + 1 : 0)
    const entries = played.record.history.filter(({ source, type }) => source === 'callback' && type !== 'RoomCreated')
    expect(entries.toSorted((a, b) => a.occurredAt.localeCompare(b.occurredAt)).map(findStep)).toEqual(callbacks)
    expect(listErrors(played)).toEqual(errors)
  })
})
