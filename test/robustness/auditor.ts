import { createPublicKey } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createTrustedKeyLookup, type TrustedKeyLookup } from '#audit/export/verify'
import { compareTexts } from '../../libs/audit/test/export/support/whole-export.js'
import { ensureTestSigningKey } from '../support/service/audit-key.js'
import { ensure } from './model/invariants.js'

interface KeptExport {
  readonly text: string
  readonly leaves: readonly string[]
}

/** Keeps the exports of a lifetime. Nobody forges anything in a lifetime, so any accusation is a false alarm. */
export class Auditor {
  readonly #exports: KeptExport[] = []
  #statements: readonly string[] = []

  /** Trusts the first key and its successors. */
  get trust(): TrustedKeyLookup {
    const key = createPublicKey(readFileSync(ensureTestSigningKey())).export({ type: 'spki', format: 'pem' })
    return createTrustedKeyLookup(String(key), this.#statements).trust
  }

  readRotations(file: string): void {
    this.#statements = readFileSync(file, 'utf8').split(/^(?=room-ledger key rotation)/m)
  }

  /** Compares an export with the first, the middle, and the latest of the earlier ones. */
  async audit(current: KeptExport): Promise<void> {
    const kept = this.#exports
    for (const earlier of new Set([0, Math.floor(kept.length / 2), -1].flatMap((index) => kept.at(index) ?? []))) {
      const messages = (await compareTexts(earlier.text, current.text, this.trust)).findings.map(({ message }) => message)
      const isLost = earlier.leaves.some((leaf, index) => leaf !== current.leaves[index])
      const isRight = isLost ? messages.length === 1 && messages[0].includes('lost in a restore') : messages.length === 0
      ensure('staysProvable', isRight, `The comparison with the export of ${earlier.leaves.length} events found: ${messages.join(' ')}`)
    }
    kept.push(current)
  }
}
