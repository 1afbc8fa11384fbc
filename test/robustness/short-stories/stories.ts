/** Lists every short story. A story begins with a live room that ann owns, titled `red`. */

export interface Room {
  readonly isOpen: boolean
  readonly owner: string
  readonly roomName: string
}

export type Change = { readonly kind: 'transfer' | 'rename'; readonly value: string } | { readonly kind: 'end' | 'open' }

export interface Fault {
  readonly name: string
  /** The vendor responds with 502. */
  readonly isUnclear?: boolean
  readonly hasNoEffect?: boolean
  readonly losesCallback?: boolean
  readonly callbackDelayMs?: number
  /** Moves the callback's `EventTime` by this much, or removes it if null. */
  readonly eventTimeErrorMs?: number | null
  /** The vendor's reads fail from this step until the next one. */
  readonly breaksReads?: boolean
}

export type Step = Change & {
  /** Staff act through the ledger, and the host acts in the app. */
  readonly who: 'staff' | 'host'
  readonly fault?: Fault
  /** The time since the previous step. Default: 4 s. */
  readonly afterMs?: number
  /** The vendor sends a callback although the step changes nothing. */
  readonly isReportedAnyway?: boolean
  /** The create callback has no `EventTime`, so its time is in whole seconds. */
  readonly isRounded?: boolean
}
export type Story = readonly Step[]

export const faults = {
  late: { name: 'callback 6 s late', callbackDelayMs: 6_000 },
  unclear: { name: '502 after the change', isUnclear: true },
  unclearAndLost: { name: '502 after the change, callback lost', isUnclear: true, losesCallback: true },
  failed: { name: '502 without the change', isUnclear: true, hasNoEffect: true },
  lost: { name: 'callback lost', losesCallback: true },
} satisfies Record<string, Fault>

export const newRoom: Room = { isOpen: true, owner: 'ann', roomName: 'red' }

/**
 * - `one fault`: at most one step has one of `faults`.
 * - `outage`: two or more callbacks in a row are lost.
 * - `ignored command`: the vendor responds to one command with OK, and does nothing.
 */
export const modes = ['one fault', 'outage', 'ignored command'] as const
export type Mode = (typeof modes)[number]

export const outageFault: Fault = { name: 'lost in an outage', losesCallback: true }
export const ignoredFault: Fault = { name: 'ignored', hasNoEffect: true }

export const listChanges = (valueCount: number): Change[] => [
  ...['ann', 'bob', 'cat'].slice(0, valueCount).map((value) => ({ kind: 'transfer', value })),
  ...['red', 'blue', 'green'].slice(0, valueCount).map((value) => ({ kind: 'rename', value })),
  { kind: 'end' },
  { kind: 'open' },
]

/** Returns the same object if the step changes nothing. */
export const applyStep = (room: Room, { kind, value, fault }: Step): Room => {
  if (fault?.hasNoEffect || room.isOpen === (kind === 'open')) {
    return room
  }
  if (kind === 'open' || kind === 'end') {
    return kind === 'open' ? newRoom : { ...room, isOpen: false }
  }
  const field = kind === 'transfer' ? 'owner' : 'roomName'
  return room[field] === value ? room : { ...room, [field]: value }
}

export const findFault = (story: Story): Fault | undefined => story.find(({ fault }) => fault)?.fault

export const isSameChange = (a: Change, b: Change | undefined): boolean => a.kind === b?.kind && a.value === b.value

export interface StoryOptions {
  readonly mode?: Mode
  /** The number of possible owners, and of possible titles. */
  readonly valueCount?: 2 | 3
}

const listPossibleFaults = (story: Story, { who }: Step, mode: Mode): Fault[] => {
  if (mode === 'outage') {
    // A step that changes nothing has no callback, so it does not end the outage.
    const lastCallback = story.findLast((step, index) => !isSameChange(step, story[index - 1]))
    return !findFault(story) || lastCallback.fault ? [outageFault] : []
  }
  const modeFaults = mode === 'one fault' ? Object.values(faults) : [ignoredFault]
  return findFault(story) ? [] : modeFaults.filter(({ isUnclear, hasNoEffect }) => who === 'staff' || !(isUnclear || hasNoEffect))
}

/** A step must change the room, but staff may also repeat the previous step, as two people do with one ticket. */
const listNextSteps = (story: Story, { mode, valueCount }: Required<StoryOptions>): Step[] => {
  const room = story.reduce(applyStep, newRoom)
  const steps = listChanges(valueCount).flatMap((change) =>
    (change.kind === 'open' ? ['host'] : ['staff', 'host']).map((who) => ({ ...change, who })),
  )
  return steps.flatMap((step) => {
    if (applyStep(room, step) === room) {
      return step.who === 'staff' && isSameChange(step, story.at(-1)) ? [step] : []
    }
    return [step, ...listPossibleFaults(story, step, mode).map((fault) => ({ ...step, fault }))]
  })
}

const minFaultCounts: Record<Mode, number> = { 'one fault': 0, outage: 2, 'ignored command': 1 }

/** Each story has at least one step by staff. */
export const listStories = (maxSteps: number, { mode = 'one fault', valueCount = 2 }: StoryOptions = {}): Story[] => {
  const listContinuations = (story: Story): Story[] => {
    const nextSteps = story.length === maxSteps ? [] : listNextSteps(story, { mode, valueCount })
    return [story, ...nextSteps.flatMap((step) => listContinuations([...story, step]))]
  }
  return listContinuations([]).filter(
    (story) => story.some(({ who }) => who === 'staff') && story.filter(({ fault }) => fault).length >= minFaultCounts[mode],
  )
}

export const listStoriesOfAllModes = (maxSteps: number, options?: StoryOptions): Story[] =>
  modes.flatMap((mode) => listStories(maxSteps, { ...options, mode }))

const describeStep = ({ who, kind, value, fault, afterMs, isRounded }: Step): string =>
  [afterMs && `+${afterMs} ms`, who, kind, value, isRounded && '(rounded)', fault && `(${fault.name})`].filter(Boolean).join(' ')

export const describeStory = (story: Story): string => story.map(describeStep).join(', ')
