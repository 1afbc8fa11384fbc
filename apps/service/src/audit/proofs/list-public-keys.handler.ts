import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import { getKeyFingerprint, readRegisteredSigningKeys } from '#audit'
import type { Page } from '#ledger'
import type { EventStore } from '#store'
import { paginate, type InMemoryPageDto } from '../../common/dto/short-list.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { EVENT_STORE } from '../../infrastructure/tokens.js'
import { toPem } from './public-key-pem.js'

export interface PublicKeysItem {
  readonly keyId: string
  /** The public key in the C2SP signed note format. */
  readonly vkey: string
  readonly pem: string
  /** The SHA-256 hash of the key in DER form, as the verifier prints it. Give it to auditors separately from the evidence. */
  readonly fingerprint: string
  readonly adoptedAt: string
  /** True for the key that signs new checkpoints. */
  readonly current: boolean
  /** A statement signed by the previous key that endorses this key. Null for the first key. */
  readonly statement: string | null
}

export class ListPublicKeysQuery extends Query<Page<PublicKeysItem> | ApiErrorResult> {
  constructor(readonly paging: InMemoryPageDto) {
    super()
  }
}

@QueryHandler(ListPublicKeysQuery)
export class ListPublicKeysHandler implements IQueryHandler<ListPublicKeysQuery> {
  constructor(@Inject(EVENT_STORE) private readonly store: EventStore) {}

  async execute({ paging }: ListPublicKeysQuery): Promise<Page<PublicKeysItem> | ApiErrorResult> {
    const keys = await readRegisteredSigningKeys(this.store)
    const items = keys.map(({ verifier, statement, adoptedAt }, index) => ({
      keyId: verifier.keyId,
      vkey: verifier.vkey,
      pem: toPem(verifier),
      fingerprint: getKeyFingerprint(verifier),
      adoptedAt,
      current: index === keys.length - 1,
      statement,
    }))
    return paginate(items, paging)
  }
}
