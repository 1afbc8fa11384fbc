import type { ReadReq } from '@eventstore/db-client/generated/streams_pb.js'
import type { LogRecord } from '../log/record.js'
import { failures } from './failures.js'
import { parseStreamName } from './append-request.js'

export interface ReadRequest {
  /** Omitted when reading the whole log. */
  readonly stream?: string
  readonly backwards: boolean
  /** A revision when reading a stream, or a position when reading the whole log. */
  readonly from: 'start' | 'end' | bigint
  readonly limit: number
  readonly live: boolean
  readonly resolveLinks: boolean
  readonly filter?: Filter
}

export interface Filter {
  matches(record: LogRecord): boolean
  /** The number of events to scan at a time. */
  readonly window: number
  /** The number of scanned events between checkpoints. */
  readonly checkpointEvery: number
}

/** The number of events that the server reads at a time. */
export const readPageSize = 32

/** @throws Failure for requests that the server also rejects */
export const parseRead = (request: ReadReq): ReadRequest => {
  const options = request.getOptions()
  if (!options) {
    throw failures.invalid('options are missing')
  }
  const stream = options.getStream()
  const all = options.getAll()
  const startOptions = stream ?? all
  if (!startOptions) {
    throw failures.invalid('neither a stream nor $all')
  }
  const filter = options.getFilter()
  const backwards = options.getReadDirection() === 1
  const live = options.hasSubscription()
  if ((filter && stream) || (live && backwards)) {
    throw failures.invalid('The combination is invalid.')
  }
  const startPosition = stream?.hasRevision() ? BigInt(stream.getRevision()) : BigInt(all?.getPosition()?.getCommitPosition() ?? 0)
  return {
    ...(stream && { stream: parseStreamName(stream.getStreamIdentifier()) }),
    backwards,
    from: startOptions.hasStart() ? 'start' : startOptions.hasEnd() ? 'end' : startPosition,
    limit: live ? Infinity : Number(options.getCount()),
    live,
    resolveLinks: options.getResolveLinks(),
    ...(filter && { filter: parseFilter(filter) }),
  }
}

const parseFilter = (filter: ReadReq.Options.FilterOptions): Filter => {
  const streamExpression = filter.getStreamIdentifier()
  const expression = streamExpression ?? filter.getEventType()
  if (!expression) {
    throw failures.invalid('a filter by nothing')
  }
  const window = filter.hasMax() ? filter.getMax() : readPageSize
  const pattern = expression.getRegex() ? new RegExp(expression.getRegex()) : undefined
  const prefixes = expression.getPrefixList()
  const matchesExpression = (text: string) => (pattern ? pattern.test(text) : prefixes.some((prefix) => text.startsWith(prefix)))
  return {
    matches: ({ stream, type }) => matchesExpression(streamExpression ? stream : type),
    window,
    checkpointEvery: window * filter.getCheckpointintervalmultiplier(),
  }
}
