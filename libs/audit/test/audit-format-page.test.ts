import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { beforeAll, describe, expect, it } from 'vitest'
import type { JsonObject, RecordedEvent } from '#store'
import {
  toCanonicalJson,
  hashLeaf,
  toMerkleLeaf,
  verifyCheckpoint,
  verifyRotation,
  parseNoteVerifier,
  type NoteVerifier,
} from '../src/index.js'

// Third parties write verifiers from this page, so its examples must match what the ledger writes.
describe('the examples in audit-format.md', () => {
  let page = ''
  let verifier: NoteVerifier
  const findExamples = (kind: string): string[] =>
    [...page.matchAll(new RegExp(`^\`\`\`${kind}\n([^]*?)^\`\`\`$`, 'gm'))].map(([, text]) => text!)

  beforeAll(async () => {
    page = await readFile('docs/reference/audit-format.md', 'utf8')
    const parsed = parseNoteVerifier(findExamples('vkey')[0]!)
    if (!parsed.ok) {
      throw new Error(parsed.why)
    }
    verifier = parsed.verifier
  })

  it('show the Merkle leaf and leaf hash that the example event produces', () => {
    const [content, leaf] = [findExamples('content')[0]!.trim(), findExamples('leaf')[0]!.trim()]
    const salt = /salt `([^`]+)`/.exec(page)![1]!
    expect(toCanonicalJson(JSON.parse(content))).toBe(content)
    const commitment = createHash('sha256').update(salt, 'base64').update(content).digest('base64')
    expect(JSON.parse(leaf)).toEqual({ v: 1, recordedAt: '2026-03-26T17:29:16.123Z', commitment })
    expect(toCanonicalJson(JSON.parse(leaf))).toBe(leaf)
    expect(page).toContain(`\`${createHash('sha256').update(Buffer.of(0)).update(leaf).digest('hex')}\``)
  })

  it('show that an erased event keeps its Merkle leaf, and list the correct content hash for that event', () => {
    const content = findExamples('erased')[0]!.trim()
    const event = JSON.parse(content) as RecordedEvent
    expect(toMerkleLeaf(event)).toMatchObject({
      leaf: findExamples('leaf')[0]!.trim(),
      content,
      erasure: (event.metadata['erasure'] as JsonObject)['id'],
    })
    expect(page).toContain(`\`${createHash('sha256').update(content).digest('base64')}\``)
  })

  it('show a valid checkpoint for a log that contains only the example event', () => {
    const leaf = findExamples('leaf')[0]!.trim()
    expect(verifyCheckpoint(findExamples('note')[0]!, [verifier])).toMatchObject({
      ok: true,
      checkpoint: { origin: verifier.name, size: 1, root: hashLeaf(leaf) },
    })
  })

  it('show a valid key rotation statement', () => {
    expect(verifyRotation(findExamples('note')[1]!, verifier)).toMatchObject({
      ok: true,
      rotation: { origin: verifier.name, from: verifier.vkey },
    })
  })
})
