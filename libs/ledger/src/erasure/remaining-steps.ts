import type { SilentInstance } from '../common/silent-instance.js'
import { describeUndrainedInstance } from '../coverage/other-instances.js'
import type { MentionCounts } from '../rewrite/journal-entries.js'

interface UnerasedData {
  readonly silentInstances?: readonly SilentInstance[]
  readonly mentions?: MentionCounts
  readonly activeRoomsChanged?: number
  readonly holdIds?: readonly string[]
}

/**
 * Tells the administrator how to handle the mentions of the account ID that an erasure left in text fields. The message never quotes those
 * fields, because they contain the account ID.
 */
const describeKeptMentions = (mentions: MentionCounts | undefined): readonly string[] => {
  if (!mentions || mentions.kept === 0) {
    return []
  }
  const subject = mentions.kept === 1 ? '1 mention of the account is' : `${mentions.kept} mentions of the account are`
  return [
    `${subject} kept in room IDs or text, where a match may be a coincidence. Review the matches in a dry run. To replace them, erase the account with "mentions": "replace" (--mentions replace on the command line).`,
  ]
}

/** Describes what an erasure leaves in the ledger itself, one sentence per manual step. */
const describeUnerasedData = ({ mentions, holdIds = [], activeRoomsChanged, silentInstances = [] }: UnerasedData): readonly string[] => [
  ...describeKeptMentions(mentions),
  ...(activeRoomsChanged
    ? [
        `The vendor still has the original text of ${activeRoomsChanged} active room(s), such as a room name. Change it there, or a later callback can record it again.`,
      ]
    : []),
  ...silentInstances.map(describeUndrainedInstance),
  ...holdIds.map(
    (holdId) => `Some events were not erased, because legal hold ${holdId} came to cover them. Erase the account again after its release.`,
  ),
]

export type WithRemainingSteps<Erasure> = Omit<Erasure, 'activeRoomsChanged'> & { readonly remaining: readonly string[] }

/** Presents an erasure or a dry run. `commonSteps` are the manual steps that follow every erasure. */
export const withRemainingSteps = <Erasure extends UnerasedData>(
  erasure: Erasure,
  commonSteps: readonly string[],
): WithRemainingSteps<Erasure> => {
  const { activeRoomsChanged: _count, ...fields } = erasure
  return { ...fields, remaining: [...commonSteps, ...describeUnerasedData(erasure)] }
}
