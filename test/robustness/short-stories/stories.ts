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

const changes: readonly Change[] = [
  { kind: 'transfer', value: 'ann' },
  { kind: 'transfer', value: 'bob' },
  { kind: 'rename', value: 'red' },
  { kind: 'rename', value: 'blue' },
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

/** A step must change the room, but staff may also repeat the previous step, as two people do with one ticket. */
const listNextSteps = (story: Story): Step[] => {
  const room = story.reduce(applyStep, newRoom)
  const steps = changes.flatMap((change) => (change.kind === 'open' ? ['host'] : ['staff', 'host']).map((who) => ({ ...change, who })))
  return steps.flatMap((step) => {
    if (applyStep(room, step) === room) {
      return step.who === 'staff' && isSameChange(step, story.at(-1)) ? [step] : []
    }
    const possibleFaults = findFault(story) ? [] : Object.values(faults).filter(({ isUnclear }) => step.who === 'staff' || !isUnclear)
    return [step, ...possibleFaults.map((fault) => ({ ...step, fault }))]
  })
}

const listContinuations = (story: Story, maxSteps: number): Story[] =>
  story.length === maxSteps ? [story] : [story, ...listNextSteps(story).flatMap((step) => listContinuations([...story, step], maxSteps))]

/** Each story has at least one step by staff, and at most one fault. */
export const listStories = (maxSteps: number): Story[] =>
  listContinuations([], maxSteps).filter((story) => story.some(({ who }) => who === 'staff'))

const describeStep = ({ who, kind, value, fault }: Step): string => [who, kind, value, fault && `(${fault.name})`].filter(Boolean).join(' ')

export const describeStory = (story: Story): string => story.map(describeStep).join(', ')
