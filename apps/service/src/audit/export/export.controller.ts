import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import type { SignedCheckpoint } from '#audit'
import { UnknownPlace, writeCsv, writeNdjson } from '#audit/export'
import { erasuresStream, isRefusal } from '#ledger'
import { type Authenticated, RequireScopes } from '#platform'
import { eventTypes, foldRoom, notesOnOwners, readOwnerTrail, roomStreamOf, toRoomEvent, trailEntryOf } from '#room'
import { OptionalBoolean, OptionalChoice, OptionalChoices, OptionalNumber, OptionalText, OptionalTime } from '../../http/fields.js'
import { QueryWith } from '../../http/messages.js'
import { Audit } from '../../parts.js'
import { orProblem, type Refused } from '../../http/refusals.js'
import { checkRoomId } from '../../http/path-parameter.js'
import { checkpointNow } from '../tree.js'
import { attachment } from './send-lines.js'

/** All types under the tree: events of rooms, callbacks that were set aside, accesses, reviews and erasures. */
const auditedTypes = [
  ...eventTypes,
  'CallbackQuarantined',
  'CallbackReplayed',
  'CallbackKept',
  'AuditAccessed',
  'AnomalyReviewed',
  'ErasureRequested',
  'ErasureCompleted',
  'Emptied',
]

class ExportQuery {
  @OptionalChoice(['ndjson', 'csv'], 'ndjson (default) can be verified; csv is for reading.') format?: 'ndjson' | 'csv'
  @OptionalText(48, 'Events of this room alone; 404 when the ledger does not know it.') roomId?: string
  @OptionalText(Infinity, 'Events that name this account: as owner, from, to, administrator, or as who did it.') account?: string
  @OptionalTime('Happened at or after this time.') from?: string
  @OptionalTime('Happened before this time.') to?: string
  @OptionalChoices(auditedTypes, 'Types of event') types?: string[]
  @OptionalBoolean('Of csv: with a byte order mark.') bom?: boolean
  @OptionalNumber(1, Number.MAX_SAFE_INTEGER, 'At the checkpoint of this size; default: one of now.') size?: number
  @OptionalText(200, 'Of ndjson, with size: only what stands behind the event of this id, to go on where an export was cut off.')
  after?: string
}

/** An export that has begun, and cannot be refused any more. */
interface BegunExport {
  /** Of the checkpoint that it is made at. */
  readonly size: number
  readonly lines: AsyncGenerator<string>
}

class ExportRecord extends QueryWith<ExportQuery, BegunExport | Refused> {}

/** Milliseconds for the tree to catch up with the log. */
const catchUpMs = 10_000

@QueryHandler(ExportRecord)
export class ExportRecordHandler implements IQueryHandler<ExportRecord> {
  constructor(private readonly audit: Audit) {}

  async execute({ given: query }: ExportRecord): Promise<BegunExport | Refused> {
    const { store, log, signing } = this.audit
    const { format = 'ndjson', bom, after, roomId, account, from, to, types } = query
    const bad = checkQuery(query)
    if (bad) return bad
    if (roomId !== undefined && (await Array.fromAsync(store.readStream(roomStreamOf(roomId), { limit: 1 }))).length === 0)
      return { refused: 'unknown-room', roomId }
    const checkpoint = await this.checkpointOf(query.size)
    if (isRefusal(checkpoint)) return checkpoint
    const { size, note } = checkpoint
    if (format === 'ndjson' && query.size !== undefined && (await this.isErasedSince(size))) return beforeErasure
    if (after !== undefined && (log.indexOf(after) ?? size) >= size) return notInExport
    const notes = roomId === undefined ? [] : await notesOn(this.audit, roomId, size)
    const signer = { name: signing.verifier.name, privateKey: signing.privateKey }
    const filter = { roomId, account, from, to, types: types && [...new Set(types)].toSorted() }
    const request = { filter, checkpoint: { size, note, origin: signer.name }, signer, notes, after }
    const lines = format === 'csv' ? writeCsv({ store, log }, request, bom) : writeNdjson({ store, log }, request)
    const begun = await begin(lines)
    return isRefusal(begun) ? begun : { size, lines: begun }
  }

  /** Then an export could hold erased events without the record of that, as if somebody had emptied them by hand. */
  private async isErasedSince(size: number): Promise<boolean> {
    const last = await this.audit.store.last([erasuresStream])
    return last !== undefined && (this.audit.log.indexOf(last.id) ?? size) >= size
  }

  private async checkpointOf(size: number | undefined): Promise<Pick<SignedCheckpoint, 'size' | 'note'> | Refused> {
    const { auditor, checkpoints, log } = this.audit
    if (size === undefined) return checkpointNow(auditor)
    const found = await checkpoints.ofSize(size)
    if (!found) return { refused: 'bad-field', field: 'size', message: 'is not that of a checkpoint: GET /v1/audit/checkpoints lists them' }
    // After a restart the tree may still be read in.
    if (log.status().size < size && !(await log.catchUp(catchUpMs))) return { refused: 'tree-behind' }
    return log.status().size < size || !log.root(size).equals(found.root) ? { refused: 'tree-altered', size } : found
  }
}

const beforeErasure: Refused = { refused: 'bad-field', field: 'size', message: 'is from before the last erasure: leave it out' }
const notInExport: Refused = { refused: 'bad-field', field: 'after', message: 'is the id of no event of this export' }

const checkQuery = ({ format, bom, size, after, roomId, from, to }: ExportQuery): Refused | undefined => {
  const bad = (field: string, message: string): Refused => ({ refused: 'bad-field', field, message })
  const badRoomId = roomId === undefined ? undefined : checkRoomId(roomId)
  if (badRoomId !== undefined) return bad('roomId', badRoomId)
  if (bom !== undefined && format !== 'csv') return bad('bom', 'goes with format=csv alone')
  if (after !== undefined && format === 'csv') return bad('after', 'goes with format=ndjson alone')
  if (after !== undefined && size === undefined) return bad('after', 'needs size: that of the export to go on with')
  return from !== undefined && to !== undefined && from >= to ? bad('to', 'must be later than from') : undefined
}

/** Notes on gaps in the owner trail, limited to events under the tree of that size: the same export again says the same. */
const notesOn = async ({ store, log }: Audit, roomId: string, size: number) => {
  const events = await Array.fromAsync(store.readStream(roomStreamOf(roomId)))
  const room = foldRoom(events.filter(({ id }) => (log.indexOf(id) ?? size) < size).map(toRoomEvent))
  return notesOnOwners(readOwnerTrail(room.sorted.map(trailEntryOf)).items)
}

/** Waits for the first line: an unavailable store, or an unknown place, can still be answered with its own status then. */
const begin = async (lines: AsyncGenerator<string>): Promise<AsyncGenerator<string> | Refused> => {
  try {
    const first = await lines.next()
    return (async function* () {
      if (first.done) return
      yield first.value
      yield* lines
    })()
  } catch (error) {
    if (error instanceof UnknownPlace) return notInExport
    throw error
  }
}

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/export')
export class ExportController {
  constructor(
    private readonly queries: QueryBus,
    private readonly audit: Audit,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'Events with what proves them, as NDJSON or CSV',
    description: 'Verified without the service by `room-ledger verify`. An NDJSON file without its last line was cut off.',
  })
  async exportEvents(@Query() query: ExportQuery, @Req() request: Authenticated, @Res() reply: FastifyReply): Promise<void> {
    const { size, lines } = orProblem(await this.queries.execute(new ExportRecord(query)))
    await this.audit.lineSender.send(request, reply, lines, attachment(`room-ledger-${size}.${query.format ?? 'ndjson'}`))
  }
}
