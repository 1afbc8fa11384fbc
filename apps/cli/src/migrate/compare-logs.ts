import { createHash } from 'node:crypto'
import type { RecordedEvent } from '#store'
import { toCanonicalJson } from '#audit'
import type { ProgressCallback } from '../common/progress.js'

/**
 * Serializes an event for hashing. The position is omitted because each store assigns its own. Canonical JSON is used because stores
 * may format the same JSON differently.
 */
const toCanonicalText = ({ stream, revision, id, type, data, metadata }: RecordedEvent): string =>
  toCanonicalJson([stream, revision, id, type, data, metadata])

/** Counts the events in a log and computes a SHA-256 hash over all of them, in order. The result is the same for every type of store. */
export const computeLogDigest = async (events: AsyncIterable<RecordedEvent>, advance: ProgressCallback) => {
  const hash = createHash('sha256')
  let count = 0
  for await (const event of events) {
    hash.update(`${toCanonicalText(event)}\n`)
    count += 1
    advance()
  }
  return { count, sha256: hash.digest('hex') }
}

/**
 * Compares two logs event by event, up to the first difference. The result has these fields:
 * - `common`: the number of leading events that match.
 * - `position`: the source position of the last matching event, or -1n if there is none.
 * - `difference`: a description of the first difference, or undefined if the logs are equal. It omits event content, which may be
 *   personal.
 * - `isPrefix`: true if the target is a prefix of the source.
 */
export const compareLogs = async (
  source: AsyncIterable<RecordedEvent>,
  target: AsyncIterable<RecordedEvent>,
  advance: ProgressCallback = () => undefined,
) => {
  const targetEvents = target[Symbol.asyncIterator]()
  let common = 0
  let position = -1n
  const buildResult = (event?: RecordedEvent, targetEvent?: RecordedEvent) => {
    const difference = (event || targetEvent) && `Event ${common + 1} of the log: ${describeDifference(event, targetEvent)}`
    return { common, position, difference, isPrefix: !targetEvent }
  }
  try {
    for await (const event of source) {
      const { value: targetEvent } = await targetEvents.next()
      if (!targetEvent || toCanonicalText(event) !== toCanonicalText(targetEvent)) {
        return buildResult(event, targetEvent)
      }
      common += 1
      position = event.position
      advance()
    }
    return buildResult(undefined, (await targetEvents.next()).value)
  } finally {
    await targetEvents.return?.()
  }
}

const describeDifference = (source: RecordedEvent | undefined, target: RecordedEvent | undefined): string => {
  if (!source) {
    return `the target has ${describeEvent(target!)}, but the source has ended.`
  }
  if (!target) {
    return `the target has ended, but the source has ${describeEvent(source)}.`
  }
  const fields = (['stream', 'revision', 'id', 'type', 'data', 'metadata'] as const).filter(
    (field) => toCanonicalText({ ...source, [field]: target[field] }) !== toCanonicalText(source),
  )
  return `the source has ${describeEvent(source)}, but the target has ${describeEvent(target)} (different: ${fields.join(', ')}).`
}

const describeEvent = ({ stream, revision, id, type }: RecordedEvent): string => `${type} ${id}, ${stream} revision ${revision}`
