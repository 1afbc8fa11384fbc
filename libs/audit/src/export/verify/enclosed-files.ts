// Checks the files that came with an export. The auditor keeps them, and a damaged one would surface only at the next audit.
import { areBytesEqual } from '#audit/crypto'
import { parseNoteVerifier, type Checkpoint } from '#audit/proofs'
import { tryParseJson } from '#formats'
import { parseStatement } from '../statement.js'
import { evidenceFileNames, type EvidenceFiles } from './evidence-files.js'
import { createFindingCollector } from './findings.js'
import { isObject } from './parse-line.js'
import { createTrustedKeyLookup, parseRotations, verifyTrustedCheckpoint, type TrustedKeyLookup } from './trust.js'
import { normalizeNote, type ExportVerdict } from './verify-export.js'

/** Rejects a verified export if its checkpoint, its key rotations, or its key was altered. */
export const checkEnclosedFiles = (verdict: ExportVerdict, files: EvidenceFiles, trust: TrustedKeyLookup): ExportVerdict => {
  const { ok, checkpoint } = verdict
  if (!ok || !checkpoint) {
    return verdict
  }
  const { ownCheckpoint, rotations, key } = files
  const statements = parseRotations(rotations ?? '')?.statements ?? []
  const leadsToTrustedKey = (firstKey: string): boolean => {
    const result = createTrustedKeyLookup(firstKey, statements)
    return result.ok && result.trust(checkpoint.origin).some(({ vkey }) => trust(checkpoint.origin).some((other) => other.vkey === vkey))
  }
  const alteredFiles = [
    ownCheckpoint !== undefined && !isCheckpointOf(ownCheckpoint, checkpoint, trust) && evidenceFileNames.checkpoint,
    rotations !== undefined && !isChainOfKeys(rotations, checkpoint.origin, leadsToTrustedKey) && evidenceFileNames.rotations,
    key !== undefined && !leadsToTrustedKey(key) && evidenceFileNames.key,
  ].filter((file) => file !== false)
  if (alteredFiles.length === 0) {
    return verdict
  }
  const findings = createFindingCollector()
  for (const file of alteredFiles) {
    findings.add('enclosed', { code: 'enclosed-altered', values: { file } })
  }
  const withoutResults = { statement: parseStatement([]), fingerprint: undefined, ownerChanges: undefined, comparison: undefined }
  return { ...verdict, ...withoutResults, ok: false, findings: findings.list(), count: findings.count() }
}

const isCheckpointOf = (note: string, { origin, size, root }: Checkpoint, trust: TrustedKeyLookup): boolean => {
  const { checkpoint, flaw } = verifyTrustedCheckpoint(normalizeNote(note), trust, { code: 'older-checkpoint' })
  return !flaw && checkpoint?.origin === origin && checkpoint.size === size && areBytesEqual(checkpoint.root, root)
}

/** True if the first key leads to a trusted one, and the statement of each later key introduces that key. */
const isChainOfKeys = (rotations: string, origin: string, leadsToTrustedKey: (key: string) => boolean): boolean => {
  const parsed = tryParseJson(rotations)
  const items: unknown = isObject(parsed) ? parsed['items'] : undefined
  if (!Array.isArray(items) || items.length === 0 || !items.every(isObject)) {
    return false
  }
  return items.every(({ vkey, statement, ...otherFields }, index) => {
    if (typeof vkey !== 'string' || !parseNoteVerifier(vkey).ok) {
      return false
    }
    if (index === 0) {
      const hasNoStatement = statement === null || (statement === undefined && Object.keys(otherFields).length === 0)
      return hasNoStatement && leadsToTrustedKey(vkey)
    }
    const previous = createTrustedKeyLookup(String(items[index - 1]!['vkey']), [String(statement)])
    return previous.ok && previous.trust(origin).some((key) => key.vkey === vkey)
  })
}
