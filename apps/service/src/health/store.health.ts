import { Inject, Injectable } from '@nestjs/common'
import { memoizeWithTtl } from '#async'
import type { HealthCheck, HealthResult } from '#platform'
import type { EventStore } from '#store'
import { EVENT_STORE } from '../infrastructure/tokens.js'

/** The result is cached, so that frequent health checks do not cause frequent writes. */
const writeCheckTtlMs = 1_000

/** Fails unless the store can be read and written. */
@Injectable()
export class StoreHealthCheck implements HealthCheck {
  readonly name = 'store'
  private readonly assertWritable = memoizeWithTtl(writeCheckTtlMs, () => this.store.assertWritable())

  constructor(@Inject(EVENT_STORE) private readonly store: EventStore) {}

  async check(): Promise<HealthResult> {
    await this.store.head()
    await this.assertWritable()
    return { ok: true, detail: { engine: this.store.engine } }
  }
}
