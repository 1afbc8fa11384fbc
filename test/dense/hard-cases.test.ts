import { expect, it } from 'vitest'
import { listWrongResults } from '../robustness/short-stories/dense-judge.js'
import { listDenseStories } from '../robustness/short-stories/dense-stories.js'
import { playInProcess } from '../robustness/short-stories/in-process.js'
import { describeStory, faults } from '../robustness/short-stories/stories.js'

const storiesByName = new Map(listDenseStories(3, 1).map((story) => [describeStory(story), story]))
const unclearAndLate = '502 after the change, callback 6 s late'

const play = async (name: string, conditions: object) => (await Array.fromAsync(playInProcess([storiesByName.get(name)], conditions)))[0]

it.for([
  [
    'links the second of two swapped callbacks to a command',
    900,
    `+4150 ms staff transfer bob (${unclearAndLate}), +1200 ms staff transfer ann, +200 ms staff transfer bob (callback 6 s late)`,
  ],
  [
    'links a late callback to a command whose check found the room gone',
    900,
    '+4150 ms host transfer bob (callback 6 s late), +200 ms staff transfer ann (callback 6 s late), +400 ms host end',
  ],
  [
    'marks a broadcast whose lost transfers are dated in one millisecond',
    900,
    '+4550 ms staff rename blue, +400 ms staff transfer bob (callback lost), +200 ms staff transfer ann (502 after the change, callback lost)',
  ],
  [
    "stores a transfer's OK before the end that an earlier check found",
    900,
    `+4650 ms host transfer bob, +200 ms staff transfer ann (callback lost), +200 ms staff end (${unclearAndLate})`,
  ],
  [
    "stores a transfer's OK in the gap that a concurrent callback shows",
    -900,
    '+4600 ms staff transfer bob (callback lost), +200 ms host transfer ann, +400 ms host transfer bob',
  ],
  [
    'does not state a later title as the one before a command',
    -900,
    '+4200 ms staff transfer bob (502 without the change), +1800 ms staff transfer bob (502 without the change), +400 ms host rename blue',
  ],
  [
    'does not ignore an earlier finding that is dated after a command',
    -900,
    '+4400 ms staff rename blue (502 after the change, callback 6 s late), +400 ms staff transfer bob (502 after the change, callback lost), +200 ms staff rename red',
  ],
  [
    "does not state a command's own title as the one before it, after a lost rename",
    -900,
    `+4700 ms staff rename blue (callback lost), +400 ms staff rename red (${unclearAndLate}), +200 ms host rename blue`,
  ],
  [
    'marks an end that may be that of a reopened room',
    -900,
    '+4300 ms staff end (502 after the change, callback lost), +400 ms staff open (502 after the change, callback lost), +700 ms host end',
  ],
  [
    'keeps the read that shows a reopened room while a destroy is undecided',
    -900,
    '+4150 ms staff end (502 after the change, callback lost, reads fail), +200 ms host open (rounded) (callback lost), +200 ms host end',
  ],
] as const)('%s, if the vendor is %i ms ahead', async ([, vendorClockLeadMs, name]) => {
  expect(listWrongResults(await play(name, { vendorClockLeadMs }))).toEqual([])
})

it("does not state the former owner before a command without a callback, if a transfer's callback is late", async () => {
  const story = [
    { who: 'staff', kind: 'transfer', value: 'bob', fault: faults.late, afterMs: 4_150 },
    { who: 'staff', kind: 'rename', value: 'red', afterMs: 400 },
  ]

  const [{ record }] = await Array.fromAsync(playInProcess([story], { vendorClockLeadMs: 900 }))

  expect(record.operations.map(({ owner }) => owner)).toEqual(['ann', null])
})

it('knows the title before a reported command that repeats it, as did the command before', async () => {
  const rename = { who: 'staff', kind: 'rename', value: 'red', afterMs: 3_000 }

  const [{ record }] = await Array.fromAsync(playInProcess([[rename, { ...rename, isReportedAnyway: true }]]))

  expect(record.operations.map(({ roomName }) => roomName)).toEqual(['red', 'red'])
})

it('confirms a repeated transfer if the next one is dated before its request', async () => {
  const { record } = await play('+4850 ms staff transfer bob, +400 ms staff transfer bob, +200 ms host transfer ann', {
    vendorClockLeadMs: -900,
  })

  expect(record.operations.map(({ status }) => status)).toEqual(['confirmed', 'confirmed'])
})

it.for([
  [
    'stores a change that only the first read of an ignored command shows',
    '+4900 ms staff transfer bob (ignored), +700 ms host rename blue (callback lost), +3000 ms staff rename red',
  ],
  [
    "does not state a command's own title as the one before it, if its callback may be another's",
    '+4200 ms staff rename blue (callback 6 s late), +400 ms host rename red (callback lost), +1200 ms staff rename blue',
  ],
  [
    "marks a host's end that follows a takedown whose callback was lost",
    '+4550 ms staff end (callback lost), +1800 ms staff open (502 after the change, callback lost), +200 ms host end',
  ],
])('%s', async ([, name]) => {
  expect(listWrongResults(await play(name, { confirmationTimeoutMs: 1_000 }))).toEqual([])
})
