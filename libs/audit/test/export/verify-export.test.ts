import { createPublicKey } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { createTrustedKeyLookup, formatExportRow, formatVerifierMessage } from '../../src/export/index.js'
import { hashLeaf, toMerkleLeaf, signRotationStatement, signNote, createNoteVerifier } from '#audit'
import {
  buildNumberedEvent,
  buildEvents,
  createFakeLedger,
  generateKey,
  origin,
  createSigner,
  trustSigner,
  getVerifierString,
} from './support/export-fixture.js'

const ledger = createFakeLedger(buildEvents(30))
const fullExport = await ledger.export()
const roomExport = await ledger.export({ roomId: 'r1' })
const getEventId = (n: number): string => buildEvents(30)[n]!.id

type Lines = string[]
/** Applies a change to the lines of an export. The array is indexed from 1, to match the line numbers in findings. */
const alter = (text: string, change: (lines: Lines) => void): string => {
  const lines = ['', ...text.trimEnd().split('\n')]
  change(lines)
  return `${lines.slice(1).join('\n')}\n`
}
const alterFooter = (
  text: string,
  change: (footer: { checkpoint: string; events: number; leaves: string; seal?: string }) => object,
): string => alter(text, (lines) => void (lines[lines.length - 1] = JSON.stringify(change(JSON.parse(lines.at(-1)!)))))

/** Builds the line for a forged event, with a valid commitment and leaf. */
const buildForgedLine = (n: number, revision = 0): string =>
  formatExportRow(toMerkleLeaf(buildNumberedEvent(1000 + n, 'room-r1', revision)))

const getFindings = async (text: string | Buffer, options = {}) => {
  const { ok, findings } = await ledger.verify(text, options)
  expect(ok).toBe(findings.length === 0)
  return findings.map(({ kind, line, eventId }) => [kind, line, ...(eventId ? [eventId] : [])])
}

describe('export verification', () => {
  it('accepts an unaltered export', async () => {
    expect(await ledger.verify(fullExport)).toMatchObject({
      ok: true,
      count: 0,
      events: 30,
      filtered: false,
      checkpoint: { size: 30, origin },
    })
    expect(await ledger.verify(roomExport)).toMatchObject({ ok: true, count: 0, events: 10, filtered: true })
    const emptyLedger = createFakeLedger([])
    expect(await emptyLedger.verify(await emptyLedger.export())).toMatchObject({ ok: true, events: 0 })
    expect(await ledger.verify(await ledger.export({ account: 'nobody' }))).toMatchObject({ ok: true, events: 0 })
  })

  it("reports the line number and event ID when an event's content was altered", async () => {
    const text = alter(fullExport, (lines) => void (lines[7] = lines[7]!.replace('account-6', 'account-7')))
    expect(await getFindings(text)).toEqual([['altered', 7, getEventId(5)]])
  })

  it('identifies altered content even if its hashes were recomputed', async () => {
    const event = buildNumberedEvent(5, 'room-r2', 1, { data: { to: 'mallory' } })
    expect(await getFindings(alter(fullExport, (lines) => void (lines[7] = formatExportRow(toMerkleLeaf(event)))))).toEqual([
      ['altered', 7],
      ['root', undefined],
    ])
  })

  it("detects an altered event even if the footer's leaf hashes were updated to match", async () => {
    const event = buildNumberedEvent(5, 'room-r2', 1, { data: { to: 'mallory' } })
    const text = alterFooter(
      alter(fullExport, (lines) => void (lines[7] = formatExportRow(toMerkleLeaf(event)))),
      (footer) => {
        const leafHashes = Buffer.from(footer.leaves, 'base64')
        hashLeaf(toMerkleLeaf(event).leaf).copy(leafHashes, 5 * 4, 0, 4)
        return { ...footer, leaves: leafHashes.toString('base64') }
      },
    )
    expect(await getFindings(text)).toEqual([
      ['altered', 32],
      ['root', undefined],
    ])
  })

  it('reports where an event was removed and which stream revision is missing', async () => {
    const findings = (await ledger.verify(alter(fullExport, (lines) => void lines.splice(9, 1)))).findings
    expect(findings).toMatchObject([
      { kind: 'removed', line: 9, message: 'An event was removed before line 9 (event 8 of the export).' },
      { kind: 'revision', line: 11, message: expect.stringContaining('revision 3 of room-r1, but revision 2 was expected') },
      { kind: 'contradiction' },
      { kind: 'root' },
    ])
  })

  it('identifies an inserted line, whether it is copied or forged', async () => {
    expect(await getFindings(alter(fullExport, (lines) => void lines.splice(9, 0, lines[20]!)))).toContainEqual(['inserted', 9])
    expect(await getFindings(alter(fullExport, (lines) => void lines.splice(9, 0, lines[8]!)))).toContainEqual(['inserted', 9])
    expect(await getFindings(alter(fullExport, (lines) => void lines.splice(9, 0, buildForgedLine(0))))).toContainEqual(['inserted', 9])
  })

  it('identifies the first line that is out of order', async () => {
    const text = alter(fullExport, (lines) => void lines.splice(25, 0, ...lines.splice(5, 1)))
    expect(await getFindings(text)).toContainEqual(['moved', 5])
  })

  it('detects alterations in an unsigned export whose footer has no leaf hashes', async () => {
    const unsealedExport = alter(await ledger.export({}, { sealed: false }), (lines) => {
      const { checkpoint, events } = JSON.parse(lines.at(-1)!)
      lines[lines.length - 1] = JSON.stringify({ checkpoint, events })
      lines[1] = '{"roomLedgerExport":1,"filtered":false,"filter":{}}'
    })
    const allowUnsealed = true
    expect(await getFindings(unsealedExport)).toEqual([['unsealed', 32]])
    expect(await getFindings(unsealedExport, { allowUnsealed })).toEqual([])
    expect((await ledger.verify(unsealedExport, { allowUnsealed })).notes).toEqual([{ code: 'unsealed' }])
    expect(await getFindings(alter(unsealedExport, (lines) => void lines.splice(9, 1)))).toContainEqual(['revision', 11, getEventId(10)])
    expect(
      await getFindings(
        alter(unsealedExport, (lines) => void lines.splice(9, 1)),
        { allowUnsealed },
      ),
    ).toContainEqual(['root', undefined])
  })

  it.each([...Array(12).keys()])('reports a truncated file (cut point %i)', async (n) => {
    const at = n === 0 ? 1 : n === 1 ? fullExport.length - 2 : Math.floor((fullExport.length * n) / 12)
    expect((await getFindings(fullExport.slice(0, at))).map(([kind]) => kind)).toContain('truncated')
  })

  const withLineEnding = (lineEnding: string) => (text: string) => text.replaceAll('\n', lineEnding)
  it.each<[string, (text: string) => string | Buffer]>([
    ['CR LF', withLineEnding('\r\n')],
    ['CR', withLineEnding('\r')],
    ['CR CR LF', withLineEnding('\r\r\n')],
    ['a byte order mark', (text) => `\uFEFF${text}`],
    ['no line break at the end', (text) => text.trimEnd()],
    ['blank lines at the end', (text) => `${text}\n \t\n\r\n`],
    ['UTF-16, as PowerShell saves it', (text) => Buffer.from(`\uFEFF${withLineEnding('\r\n')(text)}`, 'utf16le')],
    ['big-endian UTF-16', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
  ])('accepts an export saved with %s, and still detects alterations', async (_format, save) => {
    expect(await getFindings(save(fullExport))).toEqual([])
    expect(await getFindings(save(roomExport))).toEqual([])
    const savedCheckpoint = save(ledger.checkpoint(4))
    const old =
      typeof savedCheckpoint === 'string'
        ? savedCheckpoint
        : new TextDecoder(savedCheckpoint[0] === 0xff ? 'utf-16le' : 'utf-16be').decode(savedCheckpoint)
    expect(await getFindings(fullExport, { old })).toEqual([])
    const altered = alter(fullExport, (lines) => void (lines[9] = lines[9]!.replace(/"revision":\d+/, '"revision":77')))
    expect(await getFindings(save(altered))).toEqual(await getFindings(altered))
    expect(await getFindings(altered)).toContainEqual(['altered', 9, getEventId(7)])
  })

  it('rejects an empty file, an unrelated file, a missing header, and an unknown version', async () => {
    expect(await getFindings('')).toEqual([['truncated', undefined]])
    expect(await getFindings('hello\n')).toContainEqual(['altered', 1])
    expect(await getFindings(alter(fullExport, (lines) => void lines.splice(1, 1)))).toContainEqual(['removed', 1])
    const futureVersionExport = alter(fullExport, (lines) => void (lines[1] = lines[1]!.replace('Export":1', 'Export":3')))
    expect(await getFindings(futureVersionExport)).toContainEqual(['not-an-export', 1])
  })

  it('reports extra lines after the footer', async () => {
    expect(await getFindings(`${fullExport}${buildForgedLine(1)}\n\n`)).toEqual([['trailing', 33]])
    expect(await getFindings(`${fullExport}x`)).toEqual([['trailing', 33]])
  })

  it('reports different errors for a checkpoint that has the wrong key, belongs to another ledger, or was altered', async () => {
    const otherLedger = createFakeLedger(buildEvents(30), createSigner(generateKey()))
    const otherOriginLedger = createFakeLedger(buildEvents(30), createSigner(generateKey(), 'other.example/1'))
    const getFirstFinding = async (text: string, options = {}) => (await ledger.verify(text, options)).findings[0]!
    expect(await getFirstFinding(await otherLedger.export())).toMatchObject({
      kind: 'key',
      message: expect.stringContaining('is not signed by the provided key'),
    })
    expect(await getFirstFinding(await otherOriginLedger.export())).toMatchObject({
      kind: 'origin',
      message: `The checkpoint on line 32 belongs to the ledger other.example/1, but the provided key belongs to ${origin}.`,
    })
    const altered = alterFooter(fullExport, (footer) => ({ ...footer, checkpoint: footer.checkpoint.replace('\n30\n', '\n31\n') }))
    expect(await getFindings(altered)).toContainEqual(['key', 32])
    const resigned = alterFooter(fullExport, (footer) => ({
      ...footer,
      checkpoint: signNote(footer.checkpoint.slice(0, footer.checkpoint.lastIndexOf('\n\n') + 1), otherLedger.signer),
    }))
    expect(await getFindings(resigned)).toEqual([['key', 32]])
  })

  it('accepts a PEM key for any ledger, but fails if the caller specifies a ledger name that does not match', async () => {
    const pem = createPublicKey(ledger.signer.privateKey).export({ type: 'spki', format: 'pem' }) as string
    const createPemLookup = (name?: string) => {
      const lookup = createTrustedKeyLookup(pem, [], name)
      if (!lookup.ok) {
        throw new Error(lookup.why)
      }
      return lookup.trust
    }
    expect(await getFindings(fullExport, { trust: createPemLookup() })).toEqual([])
    expect(await getFindings(fullExport, { trust: createPemLookup('other.example/1') })).toContainEqual(['origin', 32])
    expect(createTrustedKeyLookup('nonsense').ok).toBe(false)
    expect(createTrustedKeyLookup('-----BEGIN nonsense').ok).toBe(false)
  })

  it('trusts a new key if the key rotation was signed with a trusted key', async () => {
    const keys = [createSigner(generateKey()), createSigner(generateKey()), ledger.signer]
    const at = '2026-01-01T00:00:00.000Z'
    const statements = [1, 0].map((n) =>
      signRotationStatement({ origin, from: getVerifierString(keys[n]!), to: getVerifierString(keys[n + 1]!), at }, keys[n]!),
    )
    expect(await getFindings(fullExport, { trust: trustSigner(keys[0]!, statements) })).toEqual([])
    expect(await getFindings(fullExport, { trust: trustSigner(keys[0]!, statements.slice(1)) })).toContainEqual(['key', 32])
    const forged = statements.map((note) =>
      note.replace(createNoteVerifier(origin, createPublicKey(keys[1]!.privateKey)).vkey, getVerifierString(createSigner(generateKey()))),
    )
    expect(await getFindings(fullExport, { trust: trustSigner(keys[0]!, forged) })).toContainEqual(['key', 32])
  })

  it('requires the export to be consistent with an older checkpoint', async () => {
    for (const size of [0, 1, 16, 17, 30]) {
      expect(await getFindings(fullExport, { old: ledger.checkpoint(size) })).toEqual([])
    }
    const otherLedger = createFakeLedger(buildEvents(40).with(3, buildNumberedEvent(77, 'room-r0', 1)), ledger.signer)
    expect(await getFindings(fullExport, { old: otherLedger.checkpoint(3) })).toEqual([])
    for (const size of [4, 29, 30]) {
      expect(await getFindings(fullExport, { old: otherLedger.checkpoint(size) })).toEqual([['inconsistent', undefined]])
    }
    expect(await getFindings(fullExport, { old: otherLedger.checkpoint(31) })).toEqual([['inconsistent', undefined]])
    expect(await getFindings(fullExport, { old: 'nonsense' })).toEqual([['key', undefined]])
    expect(await getFindings(fullExport, { old: createFakeLedger(buildEvents(30)).checkpoint(4) })).toEqual([['key', undefined]])
  })

  it('notes that a filtered export cannot be proven complete', async () => {
    const { notes } = await ledger.verify(roomExport)
    expect(notes.map((note) => formatVerifierMessage(note)).join('\n')).toMatch(
      /no proof that all matching events are included[^]*from 0 to 9 without gaps[^]*sealed/,
    )
    const filteredVerdict = await ledger.verify(await ledger.export({ roomId: 'r1', types: ['OwnerChanged'] }))
    expect(filteredVerdict.notes.map(({ code }) => code)).toEqual(['filtered', 'sealed'])
    expect(await getFindings(roomExport, { old: createFakeLedger(buildEvents(40), ledger.signer).checkpoint(31) })).toEqual([
      ['inconsistent', undefined],
    ])
  })

  it('identifies the altered line in a filtered export', async () => {
    const alteredField = alter(roomExport, (lines) => void (lines[5] = lines[5]!.replace('account-10', 'account-11')))
    expect(await getFindings(alteredField)).toEqual([['altered', 5, getEventId(10)]])
    const alteredIndex = alter(roomExport, (lines) => void (lines[5] = lines[5]!.replace('"index":10', '"index":9')))
    expect(await getFindings(alteredIndex)).toEqual([['proof', 5, getEventId(10)]])
    const alteredProof = alter(
      roomExport,
      (lines) => void (lines[5] = lines[5]!.replace(/"proof":\["./, (start) => `${start.slice(0, -1)}+`)),
    )
    expect(await getFindings(alteredProof)).toEqual([['proof', 5, getEventId(10)]])
    const removed = alter(roomExport, (lines) => void lines.splice(5, 1))
    expect(await getFindings(removed)).toContainEqual(['removed', 5])
    expect(await getFindings(removed)).toContainEqual(['revision', 5, getEventId(13)])
    expect(await getFindings(alter(roomExport, (lines) => void lines.splice(5, 0, ...lines.splice(8, 1))))).toContainEqual(['moved', 5])
    expect(await getFindings(alter(roomExport, (lines) => void lines.splice(5, 0, buildForgedLine(0))))).toContainEqual([
      'altered',
      5,
      buildNumberedEvent(1000, '', 0).id,
    ])
  })

  it('detects a changed filter or a removed signature', async () => {
    const replaceFilter = (filterJson: string) =>
      alter(roomExport, (lines) => void (lines[1] = lines[1]!.replace('"roomId":"r1"', filterJson)))
    expect(await getFindings(replaceFilter('"roomId":"r2"'))).toContainEqual(['filter', 2, getEventId(1)])
    expect(await getFindings(replaceFilter('"account":"x"'))).toContainEqual(['filter', 2, getEventId(1)])
    // Every event matches the new filter, so only the seal reveals the change.
    expect(await getFindings(replaceFilter('"types":["OwnerChanged"]'))).toEqual([['altered', undefined]])
    const emptyExport = await ledger.export({ account: 'nobody' })
    expect(await getFindings(emptyExport.replace('nobody', 'anybody'))).toEqual([['altered', undefined]])
    const unsealed = alterFooter(roomExport, ({ checkpoint, events, leaves }) => ({ checkpoint, events, leaves }))
    expect(await getFindings(unsealed)).toEqual([['unsealed', 12]])
    for (const unsealedExport of [unsealed, await ledger.export({ roomId: 'r1' }, { sealed: false })]) {
      const { ok, notes } = await ledger.verify(unsealedExport, { allowUnsealed: true })
      expect([ok, notes[0]]).toEqual([true, { code: 'unsealed-filtered' }])
    }
  })

  it.each([
    ['size', 1, '"size":30', '"size":29'],
    ['origin', 1, '"origin":"ledger', '"origin":"Ledger'],
    ['filtered', 1, '"filtered":false', '"filtered":true'],
    ['events', 32, '"events":30', '"events":31'],
    ['an unknown field', 1, '{"', '{"more":1,"'],
    ['extra whitespace', 32, ',"events"', ', "events"'],
    ['an unknown field', 32, ',"events"', ',"more":1,"events"'],
  ])('reports an alteration (%s) on line %i', async (_, line, from, to) => {
    expect(await getFindings(alter(fullExport, (lines) => void (lines[line] = lines[line]!.replace(from, to))))).toContainEqual([
      expect.stringMatching(/altered|contradiction/),
      line,
    ])
  })

  it('detects a change to the unused bits of a base64 character', async () => {
    const alteredSalt = alter(
      fullExport,
      (lines) => void (lines[4] = lines[4]!.replace(/"salt":"([^"]{42})(.)=/, (_, rest, last) => `"salt":"${rest}${flipLowestBit(last)}=`)),
    )
    expect(await getFindings(alteredSalt)).toEqual([['altered', 4, getEventId(2)]])
    const alteredFooter = alterFooter(fullExport, ({ checkpoint, ...rest }) => ({
      checkpoint: checkpoint.replace(/(.)=\n$/, (_: string, last: string) => `${flipLowestBit(last)}=\n`),
      ...rest,
    }))
    expect(await getFindings(alteredFooter)).toContainEqual(['key', 32])
  })

  it('detects an added field that is not included in the leaf hash', async () => {
    const addField = (line: string, path: 'row' | 'content' | 'metadata'): string => {
      const row = JSON.parse(line)
      Object.assign({ row, content: row.content, metadata: row.content.metadata }[path], {
        salt: path === 'metadata' ? 'x' : row.salt,
        more: 1,
      })
      if (path === 'metadata') {
        delete row.content.metadata.more
      }
      return JSON.stringify(row)
    }
    const unsealedExport = await ledger.export({}, { sealed: false })
    for (const path of ['row', 'content', 'metadata'] as const) {
      expect(
        await getFindings(
          alter(unsealedExport, (lines) => void (lines[4] = addField(lines[4]!, path))),
          { allowUnsealed: true },
        ),
      ).toContainEqual(expect.arrayContaining(['altered', 4]))
    }
  })

  it('identifies a line with invalid UTF-8', async () => {
    const unicodeLedger = createFakeLedger([buildNumberedEvent(0, 'room-\ufffd', 0)])
    const bytes = Buffer.from(await unicodeLedger.export())
    bytes[bytes.indexOf(Buffer.from('\ufffd'))] = 0xff
    expect((await unicodeLedger.verify(bytes)).findings[0]).toMatchObject({ kind: 'altered', line: 2 })
  })

  it('reports errors instead of throwing when lines have arbitrary content', async () => {
    for (const junk of [
      '',
      'null',
      '[]',
      '{}',
      '{"leaf":1}',
      '{"leaf":"x","salt":"","content":null}',
      '\ufeff{}',
      fullExport.split('\n')[0]!,
    ]) {
      expect(await getFindings(alter(fullExport, (lines) => void (lines[6] = junk)))).toContainEqual(['altered', 6])
    }
    for (const junk of ['{"checkpoint":"x","events":1}', JSON.stringify({ checkpoint: '\n\n', events: 30 })]) {
      expect((await ledger.verify(alter(fullExport, (lines) => void (lines[32] = junk)))).ok).toBe(false)
    }
  })
})

const flipLowestBit = (digit: string): string => {
  const digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'
  return digits[digits.indexOf(digit) ^ 1]!
}
