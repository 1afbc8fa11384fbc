import { toProblem } from '../api/client.js'
import { Badge, RoomLink } from '../components/inline.js'
import { useUiStrings } from '../preferences/preferences.js'
import type { CommandFailure } from './send-commands.js'

/** The line of a batch's command that has no operation to follow. */
export const FailureLine = ({ failure: { seenRoom, error, isOutcomeUnknown } }: { readonly failure: CommandFailure }) => {
  const { commands: texts, problems, states } = useUiStrings()
  const problem = toProblem(error)
  const { status, detail } = isOutcomeUnknown ? texts.outcomeUnknown : texts.notSent
  return (
    <p className="progress">
      <RoomLink roomId={seenRoom.roomId} /> <Badge tone={isOutcomeUnknown ? 'warn' : 'bad'}>{status}</Badge>{' '}
      <span className="quiet">
        {detail} {problem.status === 0 ? states.unreachable : problems.title(problem.type, problem.title)}
      </span>
    </p>
  )
}
