import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { CheckpointStream, SignedCheckpoint } from '#audit'
import { readVerifierScript } from '#audit/export'
import type { Page } from '#ledger'
import { decryptCursor, encryptCursor } from '#store'
import { defaultPageSize } from '../../common/dto/read.dto.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { CHECKPOINT_STREAM } from '../tokens.js'

export interface ListedCheckpoint {
  /** The number of events that the checkpoint covers. */
  readonly size: number
  /** The root hash of the Merkle tree, in base64. */
  readonly root: string
  readonly createdAt: string
  /** The checkpoint in the C2SP signed note format. */
  readonly note: string
}

export interface CheckpointsPage extends Page<ListedCheckpoint> {
  /**
   * The download path of the export verifier, and its SHA-256 hash in hex. The verifier file in this release's source code has the same
   * hash.
   */
  readonly verifier: { readonly path: string; readonly sha256: string }
}

export class ListCheckpointsQuery extends Query<CheckpointsPage | ApiErrorResult> {
  constructor(
    readonly limit: number | undefined,
    readonly cursor: string | undefined,
  ) {
    super()
  }
}

@QueryHandler(ListCheckpointsQuery)
export class ListCheckpointsHandler implements IQueryHandler<ListCheckpointsQuery> {
  private readonly verifier = { path: '/verify.mjs', sha256: readVerifierScript().sha256 }

  constructor(@Inject(CHECKPOINT_STREAM) private readonly checkpointStream: CheckpointStream) {}

  async execute({ limit = defaultPageSize, cursor }: ListCheckpointsQuery): Promise<CheckpointsPage | ApiErrorResult> {
    const startRevision = cursor === undefined ? undefined : parseCursor(cursor)
    if (cursor !== undefined && startRevision === undefined) {
      return { refused: 'bad-cursor' }
    }
    const checkpoints = await this.checkpointStream.page(limit + 1, startRevision)
    const firstOfNextPage = checkpoints[limit]
    return {
      items: checkpoints.slice(0, limit).map(presentCheckpoint),
      nextCursor: firstOfNextPage ? formatCursor(firstOfNextPage.revision) : null,
      verifier: this.verifier,
    }
  }
}

const presentCheckpoint = ({ size, root, createdAt, note }: SignedCheckpoint): ListedCheckpoint => ({
  size,
  root: root.toString('base64'),
  createdAt,
  note,
})

const formatCursor = (revision: number): string => encryptCursor(`checkpoints:${revision}`)

/** Parses a pagination cursor into a stream revision. Returns undefined if the cursor is invalid. */
const parseCursor = (cursor: string): number | undefined => {
  const digits = /^checkpoints:(\d{1,15})$/.exec(decryptCursor(cursor) ?? '')?.[1]
  return digits === undefined ? undefined : Number(digits)
}
