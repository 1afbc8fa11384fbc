import { type EventLog, type EventStore } from '#store'
import { parseNoteVerifier, type NoteVerifier } from '../notes/verifier.js'
import { appendAuditRecord } from '../audit-records.js'
import { collectTrustedKeys, type TrustedKey } from '../notes/rotation.js'

const keyStream = 'auditKeys'

interface AdoptedKey {
  readonly verifier: NoteVerifier
  /** The rotation statement that authorizes this key, signed with the previous key. It is null for the first key. */
  readonly statement: string | null
  /** An RFC 3339 timestamp. */
  readonly adoptedAt: string
  /** The revision of the event that registered the key. */
  readonly revision: number
}

/**
 * Returns the ledger's keys, oldest first. The last key is the current signing key.
 * @throws StoreUnavailableError
 */
export const readRegisteredSigningKeys = async (store: EventLog): Promise<readonly AdoptedKey[]> => {
  const keys: AdoptedKey[] = []
  for await (const { data, metadata, revision } of store.readStream(keyStream)) {
    const parsed = parseNoteVerifier(String(data['vkey']))
    if (!parsed.ok) {
      continue
    }
    const statement = typeof data['statement'] === 'string' ? data['statement'] : null
    keys.push({ verifier: parsed.verifier, statement, adoptedAt: String(metadata['recordedAt']), revision })
  }
  return keys
}

interface AdoptKeyOptions {
  readonly store: EventStore
  readonly verifier: NoteVerifier
  /** The content of the key's rotation file, if it exists: one or more concatenated rotation statements. */
  readonly statements: string | undefined
  /** Returns the current time in RFC 3339 format. */
  readonly now: () => string
}

const maxAttempts = 100

/**
 * Makes a key the ledger's signing key. The first key is accepted unconditionally. Every later key needs a rotation statement signed by
 * the key before it. Several instances may call this concurrently.
 * @returns If the key is rejected, the result includes the `current` signing key.
 * @throws StoreUnavailableError
 */
export const registerSigningKey = async ({ store, verifier, statements, now }: AdoptKeyOptions) => {
  for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
    const keys = await readRegisteredSigningKeys(store)
    const current = keys.at(-1)?.verifier
    if (current?.vkey === verifier.vkey) {
      return { ok: true } as const
    }
    if (current && statements === undefined) {
      return { ok: false, problem: 'other-key', current } as const
    }
    const next = current ? findNextKeyInChain(current, verifier, statements!) : { verifier }
    if (!next) {
      return { ok: false, problem: 'bad-statement', current: current! } as const
    }
    const { vkey } = next.verifier
    const data = { vkey, statement: next.statement ?? null }
    const revision = (keys.at(-1)?.revision ?? -1) + 1
    // Write conflicts can be ignored here. The next iteration reads the stored key, regardless of which instance wrote it.
    await appendAuditRecord(store, keyStream, revision, { type: 'AuditKeyAdopted', data, recordedAt: now(), identity: vkey })
  }
  throw new Error(`Could not register the signing key: all ${maxAttempts} attempts conflicted with other writes to the ${keyStream} stream`)
}

/** Returns true if `registerSigningKey` would accept the key for a ledger that is signed with `current`. */
export const canRegisterSigningKey = (current: NoteVerifier, key: NoteVerifier, statements: string): boolean =>
  findNextKeyInChain(current, key, statements) !== undefined

/** Matches the start of each statement in a rotation file. */
const statementStart = /^(?=room-ledger key rotation v1$)/m

/**
 * Follows the chain of key rotations from `current` toward `target`, and returns the next key. Returns undefined if no chain connects the
 * two keys.
 */
const findNextKeyInChain = (current: NoteVerifier, target: NoteVerifier, statements: string): TrustedKey | undefined => {
  let key = collectTrustedKeys(current, statements.split(statementStart)).find(({ verifier }) => verifier.vkey === target.vkey)
  while (key?.by?.by) {
    key = key.by
  }
  return key
}
