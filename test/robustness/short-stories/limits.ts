/** The errors that one lost callback may cause. `docs/reference/room-rules.md` states them under "What a lost callback can falsify". */
import { expect } from 'vitest'
import { describeResults, listErrors } from './judge.js'
import type { PlayedStory } from './play.js'
import { describeStory, findFault, isSameChange, type Step } from './stories.js'

/** Each limit returns the errors that it allows if a later step follows the one whose callback was lost. */
const limits: ((lost: Step, lostNumber: number, later: Step, laterNumber: number) => string[] | false)[] = [
  // Our transfer, followed by another transfer, the room's end, or another command's check.
  (lost, lostNumber, later) =>
    lost.who === 'staff' &&
    lost.kind === 'transfer' &&
    (later.kind !== 'rename' || later.who === 'staff') && [`the trail lacks command ${lostNumber}`],
  // An edit, followed by another edit of that field.
  (lost, lostNumber, later, laterNumber) =>
    lost.kind === 'rename' &&
    later.kind === 'rename' && [
      ...[lostNumber + 1, laterNumber].map((number) => `the title before command ${number} is ${lost.value === 'red' ? 'blue' : 'red'}`),
      `command ${lostNumber} is rejected`,
      ...(isSameChange(lost, later) ? [`callback ${laterNumber} names command ${lostNumber}`] : []),
    ],
  // A host's change, followed by our command for the same value.
  (lost, _, later, laterNumber) => lost.who === 'host' && isSameChange(lost, later) && [`a finding names command ${laterNumber}`],
  // A reopened room's create, followed by its end.
  (lost, _, later, laterNumber) => lost.kind === 'open' && later.kind === 'end' && [`callback ${laterNumber} is not in its broadcast`],
]

const listAllowedErrors = ({ story }: PlayedStory): string[] => {
  const lostIndex = story.findIndex(({ fault }) => fault?.losesCallback)
  return story.flatMap((later, index) =>
    lostIndex >= 0 && index > lostIndex ? limits.flatMap((limit) => limit(story[lostIndex], lostIndex + 1, later, index + 1) || []) : [],
  )
}

/** Checks that every story is right or within a limit, and that no story without a fault has a warning. */
export const expectWithinLimits = (stories: readonly PlayedStory[]): void => {
  const unexpectedErrors = stories.flatMap((played) =>
    listErrors(played)
      .filter((error) => !listAllowedErrors(played).includes(error))
      .map((error) => `${describeStory(played.story)}: ${error}`),
  )
  expect(unexpectedErrors).toEqual([])
  expect(describeResults(stories.filter(({ story }) => !findFault(story)))).toEqual([])
}
