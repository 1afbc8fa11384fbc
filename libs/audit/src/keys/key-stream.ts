import type { EventStore } from '#store'
import { parseNoteVerifier, type NoteVerifier } from '../notes/verifier.js'
import { appendAuditRecord } from '../audit-records.js'
import { collectTrustedKeys, type TrustedKey } from '../notes/rotation.js'

const keyStream = 'auditKeys'

interface AdoptedKey {
  readonly verifier: NoteVerifier
  /** In which the key before vouches for this one; null for the first. */
  readonly statement: string | null
  /** RFC 3339. */
  readonly adoptedAt: string
}

/** The keys of the ledger, the first one first; the last one signs. @throws StoreUnavailable */
export const readAdoptedKeys = async (store: EventStore): Promise<readonly AdoptedKey[]> => {
  const keys: AdoptedKey[] = []
  for await (const { data, metadata } of store.readStream(keyStream)) {
    const read = parseNoteVerifier(String(data['vkey']))
    if (!read.ok) {
      continue
    }
    const statement = typeof data['statement'] === 'string' ? data['statement'] : null
    keys.push({ verifier: read.verifier, statement, adoptedAt: String(metadata['recordedAt']) })
  }
  return keys
}

interface Adoption {
  readonly store: EventStore
  readonly verifier: NoteVerifier
  /** The text of the file of statements beside the key, if there is one: one statement after another. */
  readonly statements: string | undefined
  /** RFC 3339. */
  readonly now: () => string
}

const maxTries = 100

/**
 * Makes the key the one that signs. The first key of a ledger is taken as it is, any other only with a statement of the one
 * before. Several instances may do so at the same time.
 * @returns when it is refused, `current`: the key that signs so far
 * @throws StoreUnavailable
 */
export const adoptKey = async ({ store, verifier, statements, now }: Adoption) => {
  for (let tries = 0; tries < maxTries; tries += 1) {
    const keys = await readAdoptedKeys(store)
    const current = keys.at(-1)?.verifier
    if (current?.vkey === verifier.vkey) {
      return { ok: true } as const
    }
    if (current && statements === undefined) {
      return { ok: false, problem: 'other-key', current } as const
    }
    const next = current ? nextOnTheWay(current, verifier, statements!) : { verifier }
    if (!next) {
      return { ok: false, problem: 'bad-statement', current: current! } as const
    }
    const { vkey } = next.verifier
    const data = { vkey, statement: next.statement ?? null }
    // The next look shows the adopted key, whichever instance wrote it.
    await appendAuditRecord(store, keyStream, keys.length, { type: 'AuditKeyAdopted', data, recordedAt: now(), identity: vkey })
  }
  throw new Error(`${keyStream} keeps changing`)
}

/** Each statement in the file begins with this line. */
const beginning = /^(?=room-ledger key rotation v1$)/m

/** The key after `current` on the way to the wanted one; undefined when no statements lead there. */
const nextOnTheWay = (current: NoteVerifier, wanted: NoteVerifier, statements: string): TrustedKey | undefined => {
  let key = collectTrustedKeys(current, statements.split(beginning)).find(({ verifier }) => verifier.vkey === wanted.vkey)
  while (key?.by?.by) {
    key = key.by
  }
  return key
}
