import { Inject } from '@nestjs/common'
import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { parseUnverifiedCheckpoint, readRegisteredSigningKeys, verifyCheckpoint, type AuditLog, type NoteVerifier } from '#audit'
import { readVerifierPage, readVerifierScript, type StatedOwnerChange } from '#audit/export'
import { evidenceFileNames as names, normalizeNote } from '#audit/export/verify'
import type { RoomIndex } from '#index'
import { isRefusal } from '#ledger'
import { roomEventTypes } from '#room'
import type { EventStore } from '#store'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { readAllPages } from '../../common/streaming/read-all-pages.js'
import { ReadConsistencyService } from '../../infrastructure/read-consistency.service.js'
import { AUDIT_LOG, EVENT_STORE, ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { GetEvidenceDto } from './get-evidence.dto.js'
import { writeInstructions } from './instructions.js'
import { invalidFieldError } from '../validation.js'
import { ExportEventsQuery, type EventExportStream } from '../exports/export-events.handler.js'
import { CheckpointsService } from '../proofs/checkpoints.service.js'

export interface Evidence extends EventExportStream {
  /** The content of each file that accompanies the export, by name. */
  readonly files: Readonly<Record<string, string>>
}

export class GetEvidenceQuery extends Query<Evidence | ApiErrorResult> {
  constructor(readonly options: GetEvidenceDto) {
    super()
  }
}

@QueryHandler(GetEvidenceQuery)
export class GetEvidenceHandler implements IQueryHandler<GetEvidenceQuery> {
  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly readConsistency: ReadConsistencyService,
    private readonly checkpoints: CheckpointsService,
    private readonly queryBus: QueryBus,
  ) {}

  async execute({ options }: GetEvidenceQuery): Promise<Evidence | ApiErrorResult> {
    const { roomId, from, to, zone, checkpoint, content, script: hasScript = true } = options
    const keys = await readRegisteredSigningKeys(this.store)
    const verifiers = keys.map(({ verifier }) => verifier)
    const earlierNote = checkpoint === undefined ? undefined : normalizeNote(checkpoint)
    const earlier = earlierNote === undefined ? undefined : await this.checkEarlierCheckpoint(earlierNote, verifiers)
    if (earlier && isRefusal(earlier)) {
      return earlier
    }

    const listUnreportedChanges = content === 'owner-changes' ? () => this.listUnreportedChanges(options) : undefined
    const selection = { roomId, from, to, types: selectTypes(options), consistentWith: earlier?.size }
    const exported = await this.queryBus.execute(new ExportEventsQuery(selection, { zone, listUnreportedChanges }))
    if (isRefusal(exported)) {
      return exported
    }

    // Trust passes from a key to its successors, so the auditor needs the key that signed the oldest checkpoint.
    const note = exported.note!
    const key = verifiers.find((verifier) => verifyCheckpoint(earlierNote ?? note, [verifier]).ok)!
    const rotations = { items: keys.map(({ verifier: { vkey }, statement }) => ({ vkey, statement })) }
    const files = {
      'README.txt': writeInstructions({
        roomId,
        from,
        to,
        hasEarlierCheckpoint: earlier !== undefined,
        hasScript,
        expiredBefore: exported.expiredBefore,
      }),
      'verify.html': readVerifierPage().text,
      ...(hasScript && { 'verify.mjs': readVerifierScript().text }),
      [names.key]: `${key.vkey}\n`,
      [names.rotations]: `${JSON.stringify(rotations, undefined, 2)}\n`,
      [names.checkpoint]: note,
      ...(earlierNote !== undefined && { [names.earlierCheckpoint]: earlierNote }),
    }
    return { ...exported, files }
  }

  /** Proving these changes would take every room's creation and destruction, with the hosts' gift totals. The ledger states them instead. */
  private async listUnreportedChanges({ roomId, from, to }: GetEvidenceDto): Promise<readonly StatedOwnerChange[] | ApiErrorResult> {
    const indexRead = await this.readConsistency.beginRead({ readsIndex: true, content: 'file', minPosition: undefined })
    if (isRefusal(indexRead)) {
      return indexRead
    }
    const changes = readAllPages((page) => this.roomIndex.listOwnerChanges({ roomId, from, to, order: 'asc', ...page }), {})
    if (isRefusal(changes)) {
      return changes
    }
    const unreported: StatedOwnerChange[] = []
    for await (const change of changes) {
      const { at, sinceWithin, lastKnownOwner, eventId, operationId, attribution, imported } = change
      if (sinceWithin) {
        unreported.push({
          roomId: change.roomId,
          at,
          sinceWithin,
          lastKnownOwner,
          to: change.to,
          eventId,
          operationId,
          attribution,
          imported,
        })
      }
    }
    return indexRead.getLag() === undefined ? unreported : { refused: 'not-caught-up' }
  }

  /** Rejects a checkpoint that the auditor's verifier would reject, so that the sender finds out first. */
  private async checkEarlierCheckpoint(
    note: string,
    verifiers: readonly NoteVerifier[],
  ): Promise<{ readonly size: number } | ApiErrorResult> {
    const checkpoint = parseUnverifiedCheckpoint(note)
    if (!checkpoint) {
      return invalidFieldError(
        'checkpoint',
        'must be the full text of a checkpoint: the original file, or a UTF-8 copy with the signature on one line and no other text',
      )
    }
    if (!verifyCheckpoint(note, verifiers).ok) {
      return invalidFieldError('checkpoint', 'was not signed by this ledger, or has been altered')
    }
    const { size, root } = checkpoint
    const refusal = await this.checkpoints.waitForTree(size)
    if (refusal) {
      return refusal
    }
    if (this.auditLog.status().size < size || !this.auditLog.root(size).equals(root)) {
      return invalidFieldError(
        'checkpoint',
        'is not consistent with this log, so events were lost or changed after it was signed. If a backup was restored, use a checkpoint from before the backup',
      )
    }
    return { size }
  }
}

const selectTypes = ({ content, roomId, from, to }: GetEvidenceDto): string[] | undefined => {
  if (content === 'owner-changes') {
    return ['OwnerChanged', 'OwnerChangeRequested']
  }
  // A period would otherwise include the access log and viewers' stored callbacks, which an audit of rooms does not need.
  return roomId === undefined && (from ?? to) !== undefined ? [...roomEventTypes] : undefined
}
