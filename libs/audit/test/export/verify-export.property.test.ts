import { hash } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { toCanonicalJson, toMerkleLeaf } from '#audit'
import { formatExportRow, type ExportFooter, type ExportFilter, type ExportRow } from '../../src/export/index.js'
import { findFirstLeafDifference } from '../../src/export/format.js'
import { redactEvent, buildNumberedEvent, buildEvents, createFakeLedger, withErasure } from './support/export-fixture.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

const ledger = createFakeLedger(buildEvents(24, 4))
const filters: readonly ExportFilter[] = [{}, { roomId: 'r1' }, { types: ['OwnerChanged'] }, { account: 'account-5' }]
const erasedLedger = createFakeLedger(
  withErasure(buildEvents(24, 4), ({ revision }) => revision % 2 === 0),
  ledger.signer,
)
const exportTexts = await Promise.all(
  [ledger, erasedLedger].flatMap((sourceLedger) => filters.map((filter) => sourceLedger.export(filter))),
)
const exportArbitrary = fc.constantFrom(...exportTexts)
const indexArbitrary = fc.nat({ max: 1_000_000 })

/** Alters the rows and returns the acceptable findings. The verifier must report one of `kinds` on one of `lines`. */
type Change = (
  rows: string[],
  at: number,
  targetIndex: number,
) => { readonly kinds: readonly string[]; readonly lines: readonly number[] } | undefined
const toLineNumber = (index: number): number => index + 2
const changes: Readonly<Record<string, Change>> = {
  remove: (rows, at) => {
    rows.splice(at, 1)
    // If no events remain, the finding can be on any line.
    return { kinds: ['removed'], lines: rows.length === 0 ? [] : [toLineNumber(at)] }
  },
  copy: (rows, at, targetIndex) => {
    rows.splice(targetIndex, 0, rows[at]!)
    return {
      kinds: ['inserted'],
      lines: [
        toLineNumber(targetIndex),
        ...(Math.abs(at - targetIndex) < 2 ? [toLineNumber(targetIndex + 1), toLineNumber(targetIndex - 1)] : []),
      ],
    }
  },
  invent: (rows, at) => {
    const templateRow = JSON.parse(rows[0]!) as ExportRow
    const forgedLeaf = toMerkleLeaf(buildNumberedEvent(4711, 'room-r1', 3, { data: { from: 'account-5' } }))
    rows.splice(at, 0, formatExportRow({ ...templateRow, ...forgedLeaf }))
    return { kinds: ['inserted', 'altered', 'proof', 'filter'], lines: [toLineNumber(at)] }
  },
  move: (rows, at, targetIndex) => {
    if (at === targetIndex) {
      return undefined
    }
    rows.splice(targetIndex, 0, ...rows.splice(at, 1))
    return { kinds: ['moved'], lines: [toLineNumber(Math.min(at, targetIndex))] }
  },
  rewrite: (rows, at) => {
    const row = JSON.parse(rows[at]!) as ExportRow
    const { data, metadata, ...rest } = row.content as never as ReturnType<typeof buildNumberedEvent>
    const forged = toMerkleLeaf({ ...rest, data: { ...data, to: 'mallory' }, metadata: { ...metadata, salt: row.salt! } })
    rows[at] = formatExportRow({ ...row, ...forged })
    return { kinds: ['altered', 'proof', 'filter'], lines: [toLineNumber(at)] }
  },
  falsify: (rows, at) => {
    rows[at] = rows[at]!.replace('"source":"callback"', '"source":"command"')
    return { kinds: ['altered'], lines: [toLineNumber(at)] }
  },
}

describe('export verification under random changes', () => {
  it('reports the correct line number for a single alteration', async () => {
    await fc.assert(
      fc.property(exportArbitrary, fc.constantFrom(...Object.keys(changes)), indexArbitrary, indexArbitrary, async (text, name, a, b) => {
        const [header, ...rows] = text.trimEnd().split('\n')
        const footer = rows.pop()
        const expected = changes[name]!(rows, a % rows.length, b % rows.length)
        if (!expected) {
          return
        }
        const { ok, findings } = await ledger.verify(`${[header, ...rows, footer].join('\n')}\n`)
        expect(ok).toBe(false)
        const matchingFindings = findings.filter(
          ({ kind, line }) => expected.kinds.includes(kind) && (expected.lines.length === 0 || expected.lines.includes(line!)),
        )
        expect(matchingFindings, `${name}: ${JSON.stringify(findings)}`).not.toEqual([])
      }),
      { numRuns: scaleCaseCount(400) },
    )
  })

  it('fails if lines are reordered, removed, or repeated', async () => {
    await fc.assert(
      fc.property(exportArbitrary, fc.array(indexArbitrary, { maxLength: 40 }), async (text, lineIndexes) => {
        const lines = text.split(/(?<=\n)/)
        const rearrangedText = lineIndexes.map((index) => lines[index % lines.length]).join('')
        expect((await ledger.verify(rearrangedText)).ok).toBe(rearrangedText === text)
      }),
      { numRuns: scaleCaseCount(300) },
    )
  })

  it('fails if any byte is altered', async () => {
    await fc.assert(
      fc.property(exportArbitrary, indexArbitrary, fc.integer({ min: 1, max: 255 }), async (text, at, bitMask) => {
        const bytes = Buffer.from(text)
        // Skip line breaks, because the verifier tolerates different line endings.
        fc.pre(bytes[at % bytes.length] !== 10)
        bytes[at % bytes.length]! ^= bitMask
        expect((await ledger.verify(bytes)).ok).toBe(false)
      }),
      { numRuns: scaleCaseCount(1_000) },
    )
  })

  it('reports truncation wherever the file is cut off', async () => {
    await fc.assert(
      fc.property(exportArbitrary, indexArbitrary, async (text, at) => {
        // The final line break is optional, so removing only that is not a truncation.
        const { findings } = await ledger.verify(text.slice(0, at % text.trimEnd().length))
        expect(findings.map(({ kind }) => kind)).toContain('truncated')
      }),
      { numRuns: scaleCaseCount(300) },
    )
  })
})

/** Ways to alter an erased event, an erasure record, or an ordinary event. Each returns the new line, or undefined if it does not apply. */
const rowAlterations: Readonly<Record<string, (row: ExportRow, n: number) => string | undefined>> = {
  'a byte': ({ content, ...row }, n) => {
    const text = toCanonicalJson(content)
    const at = n % text.length
    const byte = text[at] === 'x' ? 'y' : 'x'
    return formatExportRow({ ...row, content: text.slice(0, at) + byte + text.slice(at + 1) })
  },
  'the commitment': (row, n) => {
    if (row.erasure === undefined) {
      return undefined
    }
    const { commitment } = JSON.parse(row.leaf) as { readonly commitment: string }
    return JSON.stringify(row).replaceAll(commitment, hash('sha256', String(n), 'base64'))
  },
  'the erasure of an event or of a record': (row, n) => {
    const id = row.erasure ?? row.content.data['erasureId']
    return typeof id === 'string' ? JSON.stringify(row).replaceAll(id, buildNumberedEvent(n, '', 0).id) : undefined
  },
  'the content of an event that nobody erased': ({ salt, content, index, proof }) => {
    if (salt === undefined) {
      return undefined
    }
    const event = redactEvent({ ...content, metadata: { ...content.metadata, salt }, position: 0n }, buildNumberedEvent(-1, '', 0).id)
    return formatExportRow({ ...toMerkleLeaf(event), index, proof } as never)
  },
}

describe('verifying an unsigned export that has erased events but no leaf hashes in its footer', () => {
  const unsealedExports = filters.map(async (filter) => {
    const [head, ...rows] = (await erasedLedger.export(filter, { sealed: false })).trimEnd().split('\n')
    const { checkpoint, events } = JSON.parse(rows.pop()!) as ExportFooter
    return { head: head!, rows, end: (removed: number) => JSON.stringify({ checkpoint, events: events - removed }) }
  })
  const verify = (lines: readonly string[]) => erasedLedger.verify(lines.join('\n'), { allowUnsealed: true })

  it('identifies an altered line', async () => {
    const change = fc.constantFrom(...Object.keys(rowAlterations))
    await fc.assert(
      fc.property(fc.constantFrom(...unsealedExports), change, indexArbitrary, indexArbitrary, async (pendingExport, name, a, n) => {
        const { head, rows, end } = await pendingExport
        const at = a % rows.length
        const row = rowAlterations[name]!(JSON.parse(rows[at]!) as ExportRow, n)
        fc.pre(row !== undefined)
        const { findings } = await verify([head, ...rows.with(at, row), end(0)])
        expect(findings.map(({ line }) => line)).toContain(toLineNumber(at))
      }),
      { numRuns: 400 },
    )
  })

  it('identifies the affected events if the record of their erasure was removed from the file', async () => {
    for (const pendingExport of unsealedExports) {
      const { head, rows, end } = await pendingExport
      expect(await verify([head, ...rows, end(0)])).toMatchObject({ ok: true })
      for (const [at, row] of rows.entries()) {
        const { stream, type } = (JSON.parse(row) as ExportRow).content
        if (type !== 'SubjectErased') {
          continue
        }
        const { findings } = await verify([head, ...rows.toSpliced(at, 1), end(1)])
        const isCoveredByRecord = (line: string): boolean => line.includes('"erasure":"') && line.includes(`"stream":"${stream}"`)
        const lines = rows.flatMap((line, index) => (isCoveredByRecord(line) ? [toLineNumber(index)] : []))
        expect(lines.length).toBeGreaterThan(0)
        expect(findings.map(({ line }) => line)).toEqual(expect.arrayContaining(lines))
      }
    }
  })
})

describe('findFirstLeafDifference', () => {
  const numbers = fc.uint32Array({ max: 12, maxLength: 14 })
  const toBuffer = (list: Uint32Array): Buffer => Buffer.from(list.buffer)

  it('returns the first index at which two lists differ', async () => {
    await fc.assert(
      fc.property(numbers, numbers, (expectedLeaves, actualLeaves) => {
        const difference = findFirstLeafDifference(toBuffer(expectedLeaves), toBuffer(actualLeaves))
        const length = Math.max(expectedLeaves.length, actualLeaves.length)
        const index = Array.from({ length }, (_, index) => index).find((index) => expectedLeaves[index] !== actualLeaves[index])
        expect(difference?.index).toBe(index)
      }),
      { numRuns: scaleCaseCount(2_000) },
    )
  })

  it.each<[string, number[]]>([
    ['altered', [1, 9, 3, 4, 5]],
    ['altered', [1, 5, 3, 4, 5]],
    ['removed', [1, 3, 4, 5]],
    ['inserted', [1, 9, 2, 3, 4, 5]],
    ['inserted', [1, 4, 2, 3, 4, 5]],
    ['moved', [1, 4, 3, 2, 5]],
    ['moved', [1, 3, 4, 5, 2]],
  ])('reports the change as %s when the leaves are %j', (kind, actualLeaves) => {
    expect(findFirstLeafDifference(toBuffer(Uint32Array.of(1, 2, 3, 4, 5)), toBuffer(Uint32Array.from(actualLeaves)))).toEqual({
      index: 1,
      kind,
    })
  })

  it('reports an extra or missing leaf at the end', () => {
    const [shorter, longer] = [toBuffer(Uint32Array.of(1, 2)), toBuffer(Uint32Array.of(1, 2, 3))]
    expect([findFirstLeafDifference(shorter, longer), findFirstLeafDifference(longer, shorter)]).toEqual([
      { index: 2, kind: 'inserted' },
      { index: 2, kind: 'removed' },
    ])
  })
})
