import { Inject } from '@nestjs/common'
import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { yieldIfBusy } from '#async'
import { parseUnverifiedCheckpoint, readRegisteredSigningKeys, verifyCheckpoint, type AuditLog, type NoteVerifier } from '#audit'
import { readVerifierPage, readVerifierScript, type StatedEnd, type StatedOwnerChange } from '#audit/export'
import { evidenceFileNames as names, normalizeNote } from '#audit/export/verify'
import type { IndexedOwnerChange, RoomIndex } from '#index'
import { isRefusal, type RoomLedger } from '#ledger'
import { getBroadcastFigures, type Broadcast, type BroadcastFigures } from '#room'
import type { EventStore } from '#store'
import { unwrapOrThrow, type ApiErrorResult } from '../../common/errors/refusals.js'
import { readAllPages } from '../../common/streaming/read-all-pages.js'
import { Clock } from '../../infrastructure/clock.js'
import { ReadConsistencyService } from '../../infrastructure/read-consistency.service.js'
import { AUDIT_LOG, EVENT_STORE, ROOM_INDEX, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import type { GetEvidenceDto } from './get-evidence.dto.js'
import { writeInstructions } from './instructions.js'
import { listEventIdsOfBroadcasts, selectTypes } from './select-events.js'
import { findBroadcast } from '../find-broadcast.js'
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
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    private readonly readConsistency: ReadConsistencyService,
    private readonly checkpoints: CheckpointsService,
    private readonly queryBus: QueryBus,
    private readonly clock: Clock,
  ) {}

  async execute({ options }: GetEvidenceQuery): Promise<Evidence | ApiErrorResult> {
    const { roomId, account, life, from, to, zone, checkpoint, content, script: hasScript = true } = options
    if (life !== undefined && roomId === undefined) {
      return invalidFieldError('life', 'requires roomId, because each room numbers its own broadcasts')
    }
    const keys = await readRegisteredSigningKeys(this.store)
    const verifiers = keys.map(({ verifier }) => verifier)
    const earlierNote = checkpoint === undefined ? undefined : normalizeNote(checkpoint)
    const earlier = earlierNote === undefined ? undefined : await this.checkEarlierCheckpoint(earlierNote, verifiers)
    if (earlier && isRefusal(earlier)) {
      return earlier
    }

    const listUnreportedChanges =
      content === 'owner-changes' || account !== undefined ? () => this.listUnreportedChanges(options) : undefined
    const listEarlierBroadcasts =
      from === undefined || content === 'owner-changes' ? undefined : () => this.listEarlierBroadcasts(options, from)
    const listEventIds = () => this.listSelectedEventIds(options)
    const broadcasts = (account ?? life) === undefined ? undefined : { owner: account, life, listEventIds }
    const readFigures = life === undefined ? undefined : () => this.readFigures(options, life)
    const needsRejections = content === 'owner-changes' && (await this.hasRejectedTransferWithCallback(options))
    if (typeof needsRejections !== 'boolean') {
      return needsRejections
    }
    const selection = { roomId, from, to, types: await selectTypes(this.store, options, needsRejections), consistentWith: earlier?.size }
    const exported = await this.queryBus.execute(
      new ExportEventsQuery(selection, { zone, listUnreportedChanges, listEarlierBroadcasts, broadcasts, readFigures }),
    )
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
        account,
        life,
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

  /** A callback can be linked to a transfer that the vendor then rejects. Only that rejection shows that someone else made the change. */
  private hasRejectedTransferWithCallback({ roomId, from, to }: GetEvidenceDto): Promise<boolean | ApiErrorResult> {
    const filter = { roomId, from, to, kind: ['change-owner'], status: ['rejected'] } as const
    return this.readWholeIndex(async () => {
      for await (const { seen } of unwrapOrThrow(readAllPages((page) => this.roomIndex.listOperations({ ...filter, ...page }), {}))) {
        if (seen.length > 0) {
          return true
        }
      }
      return false
    })
  }

  /** Proving these changes would take every room's creation and destruction, with the hosts' gift totals. The ledger states them instead. */
  private listUnreportedChanges(options: GetEvidenceDto): Promise<readonly StatedOwnerChange[] | ApiErrorResult> {
    const { roomId, account, from, to } = options
    return this.readWholeIndex(async () => {
      const livesByRoom = (account ?? options.life) === undefined ? undefined : await this.findLives(options)
      const unreported: StatedOwnerChange[] = []
      for (const room of livesByRoom?.keys() ?? [roomId]) {
        const changes = readAllPages((page) => this.roomIndex.listOwnerChanges({ roomId: room, from, to, order: 'asc', ...page }), {})
        for await (const change of unwrapOrThrow(changes)) {
          if (change.sinceWithin && (livesByRoom?.get(change.roomId)!.has(change.life) ?? true)) {
            unreported.push(toStatedChange(change))
          }
        }
      }
      return unreported
    })
  }

  /** Lists the broadcasts that began before the period and ended in it. The export lacks the events that name their owners. */
  private listEarlierBroadcasts(
    { account: owner, roomId, life, to }: GetEvidenceDto,
    from: string,
  ): Promise<readonly StatedEnd[] | ApiErrorResult> {
    // `endedFrom` excludes its bound, whereas an export includes it.
    const endedFrom = new Date(Date.parse(from) - 1).toISOString()
    const filter = { owner, roomId, life, to: from, endedFrom, endedTo: to, sort: 'endedAt' } as const
    return this.readWholeIndex(async () => {
      await this.roomIndex.loadBroadcasts()
      const broadcasts = readAllPages((page) => this.roomIndex.listBroadcasts({ ...filter, ...page }), {})
      return Array.fromAsync(unwrapOrThrow(broadcasts), toStatedEnd)
    })
  }

  /** Figures of the whole broadcast would disclose what a narrower selection leaves out. */
  private async readFigures(options: GetEvidenceDto, life: number): Promise<BroadcastFigures | undefined | ApiErrorResult> {
    const { roomId, account, content, from, to } = options
    const broadcast = await findBroadcast(this.roomIndex, roomId!, life, this.clock.vendor.now())
    if (isRefusal(broadcast)) {
      return broadcast
    }
    const isWhole = content !== 'owner-changes' && (from ?? to) === undefined
    return isWhole && (account === undefined || (await this.findLives(options)).size > 0) ? getBroadcastFigures(broadcast) : undefined
  }

  private listSelectedEventIds(options: GetEvidenceDto): Promise<ReadonlySet<string> | ApiErrorResult> {
    return this.readWholeIndex(async () => {
      const eventIds = new Set<string>()
      for (const [roomId, lives] of await this.findLives(options)) {
        await yieldIfBusy()
        for (const id of await listEventIdsOfBroadcasts(this.store, this.ledger, roomId, lives)) {
          eventIds.add(id)
        }
      }
      return eventIds
    })
  }

  /** Returns the numbers of the selected broadcasts, by room. */
  private async findLives({ account: owner, roomId, life, from, to }: GetEvidenceDto): Promise<ReadonlyMap<string, ReadonlySet<number>>> {
    await this.roomIndex.loadBroadcasts()
    const livesByRoom = new Map<string, Set<number>>()
    const broadcasts = readAllPages((page) => this.roomIndex.listBroadcasts({ owner, roomId, life, from, to, ...page }), {})
    for await (const broadcast of unwrapOrThrow(broadcasts)) {
      livesByRoom.set(broadcast.roomId, (livesByRoom.get(broadcast.roomId) ?? new Set()).add(broadcast.life))
    }
    return livesByRoom
  }

  /** A file cannot say that the room index was behind, so the request then fails. */
  private async readWholeIndex<Result>(read: () => Promise<Result>): Promise<Result | ApiErrorResult> {
    const indexRead = await this.readConsistency.beginRead({ readsIndex: true, content: 'file', minPosition: undefined })
    if (isRefusal(indexRead)) {
      return indexRead
    }
    const result = await read()
    return indexRead.getLag() === undefined ? result : { refused: 'not-caught-up' }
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

const toStatedChange = (change: IndexedOwnerChange): StatedOwnerChange => {
  const { roomId, at, sinceWithin, lastKnownOwner, to, eventId, operationId, attribution, imported, possible } = change
  return { roomId, at, sinceWithin, lastKnownOwner, to, eventId, operationId, attribution, imported, possible }
}

const toStatedEnd = ({ roomId, endedAt, endedWithin, ending, isTakedown, owners }: Broadcast): StatedEnd => {
  const owner = owners.findLast(({ account }) => account !== null)?.account ?? undefined
  return { roomId, at: endedAt ?? endedWithin!.by, takedown: isTakedown ? { ...ending!, within: endedWithin, owner } : undefined }
}
