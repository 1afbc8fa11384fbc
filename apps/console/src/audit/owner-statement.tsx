import { useTimeFormat } from '../preferences/preferences.js'
import { parseTypedTime } from '../preferences/typed-time.js'
import { findFirstSentence } from './first-sentence.js'

/** Matches a time in the service's sentence: RFC 3339 in UTC, or a local time with its offset. */
const timePattern = /(\d{4}-\d\d-\d\d[T\u00a0][\d:.]+(?:Z|\u00a0[+−-][\d:]*\d))/

interface OwnerStatementProps {
  readonly sentence: string
  readonly owner: string | null
  /** The room ID and the accounts that the sentence can contain. */
  readonly names: readonly string[]
}

/** Displays the result of a lookup. Its first sentence is the answer, and any others qualify it. */
export const OwnerStatement = ({ sentence, owner, names }: OwnerStatementProps) => {
  const answer = findFirstSentence(sentence, names)
  const ownerStart = owner === null ? -1 : Math.max(answer.lastIndexOf(` ${owner},`), answer.lastIndexOf(` ${owner}，`))
  const [before, after] = [answer.slice(0, ownerStart + 1), answer.slice(ownerStart + 1 + (owner?.length ?? 0))]
  return (
    <div>
      <h3 className="result sentence">
        {ownerStart < 0 ? (
          <TextWithTimes text={answer} />
        ) : (
          <>
            <TextWithTimes text={before} />
            <strong>{owner}</strong>
            <TextWithTimes text={after} />
          </>
        )}
      </h3>
      <p className="quiet small">
        <TextWithTimes text={sentence.slice(answer.length)} />
      </p>
    </div>
  )
}

/** Displays times as the rest of the console does. Copied text and screen readers still get the exact times. */
const TextWithTimes = ({ text }: { readonly text: string }) => {
  const formatTime = useTimeFormat()
  return text.split(timePattern).map((part, index) => {
    const at = index % 2 === 1 && parseTypedTime(part, 'utc')
    return at ? (
      <span key={`${index} ${part}`} className="ago" data-ago={formatTime(at)} title={at}>
        <span>{part}</span>
      </span>
    ) : (
      part
    )
  })
}
