import { createPrivateKey, generateKeyPairSync, randomUUID } from 'node:crypto'
import { toCanonicalJson, toMerkleLeaf, signNote } from '#audit'
import { formatExportRow, type ExportFooter, type ExportHeader, type ExportRow } from '#audit/export'
import type { JsonObject } from '#store'
import type { SeededRandom } from '../../double/seeded-random.js'
import type { ExportFile } from './export-file.js'

/** A tampered export, and the message that the verifier must print for it. */
export interface Alteration {
  readonly what: string
  readonly pieces: readonly Buffer[]
  /** A pattern that the verifier's output must match. */
  readonly says: RegExp
}

type Alter = (file: ExportFile, dice: SeededRandom) => Alteration

/** Returns every way of tampering with an export. The most likely kinds have several variants. */
export const createAlterations = (origin: string): Readonly<Record<string, Alter>> => {
  const other = {
    name: origin,
    privateKey: createPrivateKey(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' })),
  }
  return {
    byte: (file, dice) => {
      const line = anyEvent(file, dice)
      const bytes = Buffer.from(file.line(line))
      const at = Math.floor(dice() * (bytes.length - 1))
      const before = bytes[at]!
      // Use any different byte except a newline, which would split the line in two.
      do {
        bytes[at] = Math.floor(dice() * 256)
      } while (bytes[at] === before || bytes[at] === 10)
      return { ...replaced(file, line, bytes), what: `byte ${at} of line ${line}: ${before} to ${bytes[at]}` }
    },
    field: (file, dice) => {
      const line = anyEvent(file, dice)
      const row = rowOf(file, line)
      return {
        ...replaced(file, line, written({ ...row, content: toCanonicalJson(falsified(row.content, dice)) })),
        what: `a field of line ${line}`,
      }
    },
    'field, with leaf': (file, dice) => {
      const line = anyEvent(file, dice)
      return { ...replaced(file, line, committed(rowOf(file, line), dice)), what: `a field of line ${line}, with commitment and leaf` }
    },
    'order, two lines': (file, dice) => {
      const [a, b] = twoEvents(file, dice)
      const pieces = [file.between(1, a), file.line(b), file.between(a + 1, b), file.line(a), file.between(b + 1, file.count + 1)]
      return { pieces, says: new RegExp(`Line (${a}|${b}) .*was moved`), what: `lines ${a} and ${b} have changed places` }
    },
    'order, one line': (file, dice) => {
      const [a, b] = twoEvents(file, dice)
      const pieces = [file.between(1, a), file.between(a + 1, b + 1), file.line(a), file.between(b + 1, file.count + 1)]
      return { pieces, says: new RegExp(`Line (${b}|${a}) .*was moved`), what: `line ${a} now stands at ${b}` }
    },
    removal: (file, dice) => {
      const line = anyEvent(file, dice)
      const pieces = [file.between(1, line), file.between(line + 1, file.count + 1)]
      return { pieces, says: new RegExp(`An event was removed before line ${line} `), what: `line ${line} was removed` }
    },
    'insertion of a copy': (file, dice) => {
      const [copied, before] = twoEvents(file, dice)
      return { ...inserted(file, before, file.line(copied)), what: `a copy of line ${copied} before line ${before}` }
    },
    'insertion of an invention': (file, dice) => {
      const [model, before] = twoEvents(file, dice)
      const row = rowOf(file, model)
      return {
        ...inserted(file, before, committed({ ...row, content: { ...row.content, id: randomUUID() } }, dice)),
        what: `an invention before line ${before}`,
      }
    },
    truncation: (file, dice) => {
      const line = 1 + Math.floor(dice() * file.count)
      const part = file.line(line)
      const pieces = [file.between(1, line), part.subarray(0, Math.floor(dice() * (part.length - 1)))]
      return { pieces, says: /cut off/, what: `cut off in line ${line}` }
    },
    'another key': (file, dice) => {
      const end = endOf(file)
      const body = (note: string): string => note.slice(0, note.lastIndexOf('\n\n') + 1)
      const signed = { ...end, checkpoint: signNote(body(end.checkpoint), other), seal: signNote(body(end.seal!), other) }
      const says = new RegExp(`on line ${file.count} is not signed by the provided key`)
      const line = anyEvent(file, dice)
      const forged = dice() < 0.5 ? file.line(line) : committed(rowOf(file, line), dice)
      const pieces = [file.between(1, line), forged, file.between(line + 1, file.count), lineOf(signed)]
      return { pieces, says, what: 'signed by another key' }
    },
    'first line': (file, dice) => {
      const head = JSON.parse(file.text(1)) as ExportHeader
      const edits: readonly object[] = [
        { ...head, size: head.size! - 1 },
        { ...head, origin: `${head.origin}0` },
        { ...head, filtered: true },
        { ...head, filter: { types: ['OwnerChanged'] } },
        { ...head, roomLedgerExport: 2 },
        { ...head, sealed: false },
        { ...head, note: 'nothing to see here' },
      ]
      const edit = edits[Math.floor(dice() * edits.length)]!
      // If the header no longer says that the export is sealed, the verifier reports the seal as unexpected.
      return { ...replaced(file, 1, lineOf(edit)), says: /Line 1 |on line 1\b/, what: `first line: ${JSON.stringify(edit)}` }
    },
    'last line': (file, dice) => {
      const { checkpoint, events, leaves, seal } = endOf(file)
      const list = Buffer.from(leaves!, 'base64')
      list[Math.floor(dice() * list.length)]! ^= 1
      const edits: readonly object[] = [
        { checkpoint: checkpoint.replace(/\n(\d+)\n/, (_, size) => `\n${Number(size) + 1}\n`), events, leaves, seal },
        { checkpoint: checkpoint.slice(0, -10) + checkpoint.slice(-9), events, leaves, seal },
        { checkpoint, events: events + 1, leaves, seal },
        { checkpoint, events, leaves: list.toString('base64'), seal },
        { checkpoint, events, seal },
        { checkpoint, events, leaves },
        { checkpoint, events, leaves, seal: seal!.replace(/\nevents \d+\n/, '\nevents 1\n') },
      ]
      const which = Math.floor(dice() * edits.length)
      return {
        ...replaced(file, file.count, lineOf(edits[which]!)),
        says: new RegExp(`[Ll]ine ${file.count}\\b`),
        what: `last line, edit ${which}`,
      }
    },
  }
}

/** Picks a random event line, which is any line except the header and the footer. */
const anyEvent = (file: ExportFile, dice: SeededRandom): number => 2 + Math.floor(dice() * (file.count - 2))

const twoEvents = (file: ExportFile, dice: SeededRandom): readonly [number, number] => {
  for (;;) {
    const [a, b] = [anyEvent(file, dice), anyEvent(file, dice)]
    if (a !== b) {
      return a < b ? [a, b] : [b, a]
    }
  }
}

const rowOf = (file: ExportFile, line: number): ExportRow => JSON.parse(file.text(line)) as ExportRow
const endOf = (file: ExportFile): ExportFooter => JSON.parse(file.text(file.count)) as ExportFooter
const lineOf = (value: object): Buffer => Buffer.from(`${JSON.stringify(value)}\n`)
const written = (row: Parameters<typeof formatExportRow>[0]): Buffer => Buffer.from(`${formatExportRow(row)}\n`)

const replaced = (file: ExportFile, line: number, by: Buffer): Pick<Alteration, 'pieces' | 'says'> => ({
  pieces: [file.between(1, line), by, file.between(line + 1, file.count + 1)],
  says: new RegExp(`Line ${line}( \\(event .*\\))? (was altered|cannot be read|does not match the export's filter|is revision)`),
})

const inserted = (file: ExportFile, before: number, line: Buffer): Pick<Alteration, 'pieces' | 'says'> => ({
  pieces: [file.between(1, before), line, file.between(before, file.count + 1)],
  says: new RegExp(`Line ${before}( \\(event .*\\))? was inserted`),
})

/** Returns a copy of the event content with one random falsification. */
const falsified = (content: ExportRow['content'], dice: SeededRandom): ExportRow['content'] => {
  const data = content.data as JsonObject
  const metadata = content.metadata as JsonObject
  const versions: readonly ExportRow['content'][] = [
    { ...content, data: { ...data, to: `mallory-${Math.floor(dice() * 1e6)}` } },
    { ...content, data: { ...data, more: true } },
    { ...content, metadata: { ...metadata, occurredAt: '2020-01-01T00:00:00.000Z' } },
    { ...content, metadata: { ...metadata, actor: { kind: 'account', id: 'mallory' } } },
    { ...content, stream: `${content.stream}0` },
    { ...content, type: 'RoomDestroyed', data: { roomId: 'x', cause: null } },
  ]
  return versions[Math.floor(dice() * versions.length)]!
}

/** Forges a row as someone who knows the format would, with a commitment and leaf that match the falsified content. */
const committed = ({ content, salt }: ExportRow, dice: SeededRandom): Buffer => {
  const { data, metadata, ...rest } = falsified(content, dice)
  return written(toMerkleLeaf({ ...rest, data: data as JsonObject, metadata: { ...(metadata as JsonObject), salt: salt! } }))
}
