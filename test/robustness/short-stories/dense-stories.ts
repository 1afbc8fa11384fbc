/** Lists the dense stories: short stories whose steps are 0.2 to 3 s apart, with up to two faults or any number of lost callbacks. */
import { SeededRandom } from '../../../apps/sandbox/src/seeded-random.js'
import {
  applyStep,
  describeStory,
  faults,
  ignoredFault,
  isSameChange,
  listChanges,
  newRoom,
  type Fault,
  type Step,
  type Story,
} from './stories.js'

const pausesMs = [200, 200, 400, 700, 1_200, 1_800, 3_000]
const staffFaults: Fault[] = [
  ...Object.values(faults),
  ignoredFault,
  { ...faults.unclearAndLost, name: '502 after the change, callback lost, reads fail', breaksReads: true },
  { name: '502 after the change, callback 6 s late', isUnclear: true, callbackDelayMs: 6_000 },
]
const hostFaults: Fault[] = [faults.late, faults.lost]

const hasFewFaults = (story: Story): boolean => {
  const storyFaults = story.flatMap(({ fault }) => fault ?? [])
  return storyFaults.length <= 2 || storyFaults.every((fault) => fault === faults.lost)
}

/** A step must change the room, but staff may also repeat the previous step. Nobody creates a room that is open. */
const listNextSteps = (story: Story): Step[] => {
  const room = story.reduce(applyStep, newRoom)
  const steps = listChanges(2).flatMap((change) => ['staff', 'host'].map((who) => ({ ...change, who })))
  return steps.flatMap((step) => {
    if (applyStep(room, step) === room) {
      return step.who === 'staff' && step.kind !== 'open' && isSameChange(step, story.at(-1)) ? [step] : []
    }
    return [step, ...(step.who === 'staff' ? staffFaults : hostFaults).map((fault) => ({ ...step, fault }))]
  })
}

const listPlots = (story: Story, maxSteps: number): Story[] => {
  const nextSteps = story.length === maxSteps ? [] : listNextSteps(story)
  const continuations = nextSteps.map((step) => [...story, step]).filter(hasFewFaults)
  return continuations.flatMap((next) => [next, ...listPlots(next, maxSteps)])
}

/** The first pause decides where in its second the story begins. */
const addTimes = (plot: Story, random: SeededRandom): Story => {
  const isRounded = random.chance(0.5)
  return plot.map((step, index) => ({
    ...step,
    afterMs: index === 0 ? 4_000 + 50 * random.integer(1, 20) : random.pick(pausesMs),
    ...(step.kind === 'open' && isRounded && { isRounded }),
  }))
}

/** Returns every sequence of up to `maxSteps` actions, with seeded delays. One that reopens the room gets four sets of delays. */
export const listDenseStories = (maxSteps: number, seed: number): Story[] =>
  listPlots([], maxSteps).flatMap((plot) => {
    const random = new SeededRandom(`${seed} ${describeStory(plot)}`)
    return Array.from({ length: plot.some(({ kind }) => kind === 'open') ? 4 : 1 }, () => addTimes(plot, random))
  })

/** Returns about `count` of the stories. */
export const sampleStories = (stories: readonly Story[], count: number, seed: number): Story[] => {
  const random = new SeededRandom(String(seed))
  return stories.filter(() => random.chance(count / stories.length))
}

/** The ledger cannot detect an offset of the clocks below a second. A short timeout puts the checks between the steps. */
export const vendorVariants = [{}, { vendorClockLeadMs: 900 }, { vendorClockLeadMs: -900 }, { confirmationTimeoutMs: 1_000 }]
