import { tryParseJson } from '#formats'
import { collectTrustedKeys, verifyCheckpoint, parseUnverifiedCheckpoint, parseNoteVerifier, type NoteVerifier } from '#audit/proofs'

import { isObject } from './parse-line.js'
import type { VerifierMessageCode, VerifierMessage } from './messages.js'

/** Returns the trusted keys for a ledger. `origin` is the name that identifies the ledger in its checkpoints. */
export type TrustedKeyLookup = (origin: string) => readonly NoteVerifier[]

/**
 * Creates a lookup that trusts the given key and its successors, as established by signed key rotation statements.
 * @param key A verifier string or PEM. A PEM key has no name, so it is trusted for any origin unless `name` is provided.
 * @param statements Signed rotation statements, in any order. Statements by untrusted keys are ignored.
 */
export const createTrustedKeyLookup = (key: string, statements: readonly string[] = [], name?: string) => {
  const isNameless = name === undefined && key.trim().startsWith('-----BEGIN')
  // Any placeholder name works here, because this call only validates the key itself.
  const parsed = parseNoteVerifier(key, isNameless ? 'any' : name)
  if (!parsed.ok) {
    return parsed
  }
  const trust: TrustedKeyLookup = (origin) => {
    const first = isNameless ? parseNoteVerifier(key, origin) : parsed
    return first.ok ? collectTrustedKeys(first.verifier, statements).map(({ verifier }) => verifier) : []
  }
  return { ok: true, trust } as const
}

/**
 * Also trusts the listed keys that lead to a trusted key. Anyone can endorse a genuine key as their successor, so use this only for a file
 * that the auditor has kept, whose checkpoint must then be a part of a log that a trusted key signed.
 */
export const withPredecessors =
  (trust: TrustedKeyLookup, keys: readonly string[], statements: readonly string[]): TrustedKeyLookup =>
  (origin) => {
    const trusted = trust(origin)
    const chains = keys.map((key) => createTrustedKeyLookup(key, statements)).map((result) => (result.ok ? result.trust(origin) : []))
    const linked = chains.filter((chain) => chain.some(({ vkey }) => trusted.some((key) => key.vkey === vkey)))
    return [...new Map([...trusted, ...linked.flat()].map((key) => [key.vkey, key])).values()]
  }

/** Extracts the keys and the rotation statements from a `GET /v1/audit/public-keys` response. Returns undefined for any other text. */
export const parseRotations = (response: string): Record<'keys' | 'statements', readonly string[]> | undefined => {
  const parsed = tryParseJson(response)
  const items: unknown = isObject(parsed) ? parsed['items'] : undefined
  if (!Array.isArray(items) || !items.every(isObject)) {
    return undefined
  }
  const listStrings = (field: string): readonly string[] => items.map((item) => item[field]).filter((value) => typeof value === 'string')
  return { keys: listStrings('vkey'), statements: listStrings('statement') }
}

/**
 * Verifies a checkpoint against the trusted keys.
 * @param what Names the checkpoint in error messages.
 * @returns The parsed checkpoint and any problem found. An untrusted checkpoint is returned too, so that other checks can run.
 */
export const verifyTrustedCheckpoint = (note: string, trust: TrustedKeyLookup, what: VerifierMessage) => {
  const checkpoint = parseUnverifiedCheckpoint(note)
  const withFlaw = (kind: 'key' | 'origin', code: VerifierMessageCode, values?: VerifierMessage['values']) => ({
    checkpoint,
    flaw: { kind, sentence: { code, values: { ...values, what } } },
  })
  if (!checkpoint) {
    return withFlaw('key', 'no-checkpoint')
  }
  const { origin } = checkpoint
  const trusted = trust(origin)
  const ledgerKeys = trusted.filter(({ name }) => name === origin)
  if (ledgerKeys.length === 0) {
    return withFlaw('origin', 'other-ledger', { origin, given: trusted[0]?.name ?? '?' })
  }
  const verified = verifyCheckpoint(note, ledgerKeys)
  if (verified.ok) {
    return { checkpoint, flaw: undefined }
  }
  if (verified.problem !== 'no-known-key') {
    return withFlaw('key', 'signature-altered')
  }
  return withFlaw('key', 'other-key', { keys: ledgerKeys.map(({ keyId }) => keyId).join(', ') })
}
