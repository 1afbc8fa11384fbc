// What administrators have stated about the coverage: the gaps that they declared, and those that they resolved. The ledger
// itself reopens a resolved gap in which a check finds a loss.
import { yieldIfBusy } from '#async'
import { selectIntervalsWithin, type GapResolution, type GapSpan, type Requester, type TimeSpan } from '#room'
import { bisectStream, type EventLog, type RecordedEvent } from '#store'
import { accessLogStream } from '../common/streams.js'

/** The routes whose access log entries say who made a statement, and why. No other record does, so every release can erase both. */
export const statementRoutes = { declared: '/v1/coverage', resolved: '/v1/coverage/resolutions' } as const

/** A statement about the period `[from, to)`. */
export type GapStatement = TimeSpan & {
  readonly kind: keyof typeof statementRoutes | 'reopened'
  /** The gaps that a resolution or a reopening covers, as they were then. */
  readonly gaps: readonly GapSpan[]
  readonly at: number
  readonly position: bigint
}

export type DescribedGap = GapSpan & { readonly reason?: string | undefined; readonly resolution?: GapResolution | undefined }

export interface StatementEntry {
  readonly route: string
  readonly query: Readonly<Record<string, string | undefined>>
  readonly requestedBy: Requester
  readonly status?: number
}

/** The entry is written just before its statement, so only concurrent requests can come between them. */
const maxEntriesSearched = 5_000

interface GapStatements {
  /** Oldest first. */
  readonly declarations: readonly GapStatement[]
  /** The first resolution that covers the gap. It ceases to count if the gap grows, is declared again, or is reopened. */
  resolution?: GapStatement | undefined
}

const sortByStart = <Span extends TimeSpan>(spans: readonly Span[]): readonly Span[] => spans.toSorted((a, b) => a.from - b.from)

/** Finds the statements about each gap, without comparing every pair. */
const matchStatements = (gaps: readonly GapSpan[], statements: readonly GapStatement[]): ReadonlyMap<GapSpan, GapStatements> => {
  const allDeclarations = sortByStart(statements.filter(({ kind }) => kind === 'declared'))
  const listDeclarations = (gap: GapSpan): readonly GapStatement[] =>
    gap.cause === 'declared' ? selectIntervalsWithin(allDeclarations, gap).toSorted((a, b) => Number(a.position - b.position)) : []
  const matches = new Map(gaps.map((gap): [GapSpan, GapStatements] => [gap, { declarations: listDeclarations(gap) }]))
  const sortedGaps = sortByStart(gaps)
  for (const statement of statements) {
    for (const gap of statement.gaps.flatMap((span) =>
      selectIntervalsWithin(sortedGaps, span).filter(({ cause }) => cause === span.cause),
    )) {
      const match = matches.get(gap)!
      if (statement.kind === 'reopened') {
        match.resolution = undefined
      } else if (statement.position > (match.declarations.at(-1)?.position ?? -1n)) {
        match.resolution ??= statement
      }
    }
  }
  return matches
}

export const markResolvedGaps = (gaps: readonly GapSpan[], statements: readonly GapStatement[]): readonly GapSpan[] =>
  Array.from(matchStatements(gaps, statements), ([gap, { resolution }]) => (resolution ? { ...gap, resolvedAt: resolution.at } : gap))

/** Returns true for the access log entry of a declaration or a resolution. The guard's entry for the same request has no period. */
export const isStatementEntry = ({ data }: Pick<RecordedEvent, 'data'>): boolean => {
  const { route, query, status } = data as unknown as StatementEntry
  return data['method'] === 'POST' && Object.values<string>(statementRoutes).includes(route) && status === undefined && 'from' in query
}

/** Returns true if an access log entry has the kind and the period of a statement. */
export const isEntryOf = (event: RecordedEvent, { kind, from, to }: Pick<GapStatement, 'kind' | 'from' | 'to'>): boolean => {
  const { route, query } = event.data as unknown as StatementEntry
  return (
    kind !== 'reopened' &&
    route === statementRoutes[kind] &&
    Date.parse(query['from']!) === from &&
    Date.parse(query['to']!) === to &&
    isStatementEntry(event)
  )
}

/** Reads the authors and reasons of statements from the access log. */
export class StatementAuthors {
  /** Only the place of an entry is cached, because an erasure can change its content. Null if the access log lacks the entry. */
  private readonly revisions = new WeakMap<GapStatement, number | null>()

  constructor(private readonly log: EventLog) {}

  /** @throws StoreUnavailableError */
  async describe(gaps: readonly GapSpan[], statements: readonly GapStatement[]): Promise<readonly DescribedGap[]> {
    const entries = new Map<GapStatement, StatementEntry | undefined>()
    const readOnce = async (statement: GapStatement): Promise<StatementEntry | undefined> => {
      if (!entries.has(statement)) {
        entries.set(statement, await this.readEntry(statement))
      }
      return entries.get(statement)
    }
    return Array.fromAsync(matchStatements(gaps, statements), async ([gap, match]): Promise<DescribedGap> => {
      const declarations = await Array.fromAsync(match.declarations, readOnce)
      const reason = [...new Set(declarations.flatMap((entry) => entry?.query['reason'] ?? []))].join('; ') || undefined
      const statement = gap.resolvedAt === undefined ? undefined : match.resolution
      if (!statement) {
        return { ...gap, reason }
      }
      const entry = await readOnce(statement)
      const at = new Date(statement.at).toISOString()
      return { ...gap, reason, resolution: { at, by: entry?.requestedBy ?? null, reason: entry?.query['reason'] ?? null } }
    })
  }

  private async readEntry(statement: GapStatement): Promise<StatementEntry | undefined> {
    await yieldIfBusy()
    if (!this.revisions.has(statement)) {
      this.revisions.set(statement, await this.findRevision(statement))
    }
    const revision = this.revisions.get(statement) ?? undefined
    const [event] = revision === undefined ? [] : await Array.fromAsync(this.log.readStream(accessLogStream, { from: revision, limit: 1 }))
    return event?.data as StatementEntry | undefined
  }

  private async findRevision(statement: GapStatement): Promise<number | null> {
    const end = await bisectStream(this.log, accessLogStream, (event) => event.position < statement.position)
    const range = { direction: 'backwards', from: end - 1, limit: maxEntriesSearched } as const
    for await (const event of end === 0 ? [] : this.log.readStream(accessLogStream, range)) {
      if (isEntryOf(event, statement)) {
        return event.revision
      }
    }
    return null
  }
}
