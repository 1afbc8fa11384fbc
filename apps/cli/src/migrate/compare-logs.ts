import { createHash } from 'node:crypto'
import type { RecordedEvent } from '#store'
import { toCanonicalJson } from '#audit'
import type { AdvanceProgress } from '../progress.js'

/** One event as it is hashed: all but its position, which each store counts in its own way. Two stores may write the same JSON differently. */
const canonicalText = ({ stream, revision, id, type, data, metadata }: RecordedEvent): string =>
  toCanonicalJson([stream, revision, id, type, data, metadata])

/** How many events a log has, and the SHA-256 over all of them in order: the same in whatever store. */
export const digestLog = async (events: AsyncIterable<RecordedEvent>, advance: AdvanceProgress) => {
  const hash = createHash('sha256')
  let count = 0
  for await (const event of events) {
    hash.update(`${canonicalText(event)}\n`)
    count += 1
    advance()
  }
  return { count, sha256: hash.digest('hex') }
}

/**
 * Walks through two logs side by side, up to the first place where they are not the same.
 * @returns `common`: how many events from the beginning are the same; `position`: of the last of them in the source, -1n where there
 * is none; `difference`: the first one, for the user, without the events' content, which may be personal; undefined when the logs are
 * the same; `isBeginning`: the target has nothing that the source has not
 */
export const compareLogs = async (
  source: AsyncIterable<RecordedEvent>,
  target: AsyncIterable<RecordedEvent>,
  advance: AdvanceProgress = () => undefined,
) => {
  const theirs = target[Symbol.asyncIterator]()
  let common = 0
  let position = -1n
  const end = (event?: RecordedEvent, other?: RecordedEvent) => {
    const difference = (event || other) && `Event ${common + 1} of the log: ${describe(event, other)}`
    return { common, position, difference, isBeginning: !other }
  }
  try {
    for await (const event of source) {
      const { value: other } = await theirs.next()
      if (!other || canonicalText(event) !== canonicalText(other)) {
        return end(event, other)
      }
      common += 1
      position = event.position
      advance()
    }
    return end(undefined, (await theirs.next()).value)
  } finally {
    await theirs.return?.()
  }
}

const describe = (source: RecordedEvent | undefined, target: RecordedEvent | undefined): string => {
  if (!source) {
    return `the target has ${name(target!)}, where the source has ended.`
  }
  if (!target) {
    return `the target has ended, where the source has ${name(source)}.`
  }
  const fields = (['stream', 'revision', 'id', 'type', 'data', 'metadata'] as const).filter(
    (field) => canonicalText({ ...source, [field]: target[field] }) !== canonicalText(source),
  )
  return `the source has ${name(source)}, the target ${name(target)} (different: ${fields.join(', ')}).`
}

const name = ({ stream, revision, id, type }: RecordedEvent): string => `${type} ${id}, ${stream} revision ${revision}`
