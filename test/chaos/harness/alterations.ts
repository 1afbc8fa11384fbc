import { createPrivateKey, generateKeyPairSync, randomUUID } from 'node:crypto'
import { toCanonicalJson, toMerkleLeaf, signNote } from '#audit'
import { formatExportRow, type ExportFooter, type ExportHeader, type ExportRow } from '#audit/export'
import type { JsonObject } from '#store'
import type { SeededRandom } from '../../double/seeded-random.js'
import type { ExportFile } from '../checks/export-file.js'

/** A tampered export, and the message that the verifier must print for it. */
export interface Alteration {
  readonly description: string
  readonly pieces: readonly Buffer[]
  /** A pattern that the verifier's output must match. */
  readonly expectedOutput: RegExp
}

type Alter = (file: ExportFile, random: SeededRandom) => Alteration

/** Returns every way of tampering with an export. The most likely kinds have several variants. */
export const createAlterations = (origin: string): Readonly<Record<string, Alter>> => {
  const otherKey = {
    name: origin,
    privateKey: createPrivateKey(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' })),
  }
  return {
    byte: (file, random) => {
      const line = pickEventLine(file, random)
      const bytes = Buffer.from(file.line(line))
      const offset = Math.floor(random() * (bytes.length - 1))
      const originalByte = bytes[offset]!
      // Use any different byte except a newline, which would split the line in two.
      do {
        bytes[offset] = Math.floor(random() * 256)
      } while (bytes[offset] === originalByte || bytes[offset] === 10)
      return { ...replaceLine(file, line, bytes), description: `byte ${offset} of line ${line}: ${originalByte} to ${bytes[offset]}` }
    },
    environment: (file, random) => {
      const line = pickEventLine(file, random)
      const row = parseRow(file, line)
      return {
        ...replaceLine(file, line, serializeRow({ ...row, content: toCanonicalJson(falsifyContent(row.content, random)) })),
        description: `a field of line ${line}`,
      }
    },
    'field, with leaf': (file, random) => {
      const line = pickEventLine(file, random)
      return {
        ...replaceLine(file, line, forgeRow(parseRow(file, line), random)),
        description: `a field of line ${line}, with commitment and leaf`,
      }
    },
    'order, two lines': (file, random) => {
      const [a, b] = pickTwoEventLines(file, random)
      const pieces = [file.between(1, a), file.line(b), file.between(a + 1, b), file.line(a), file.between(b + 1, file.count + 1)]
      return { pieces, expectedOutput: new RegExp(`Line (${a}|${b}) .*was moved`), description: `lines ${a} and ${b} were swapped` }
    },
    'order, one line': (file, random) => {
      const [a, b] = pickTwoEventLines(file, random)
      const pieces = [file.between(1, a), file.between(a + 1, b + 1), file.line(a), file.between(b + 1, file.count + 1)]
      return { pieces, expectedOutput: new RegExp(`Line (${b}|${a}) .*was moved`), description: `line ${a} was moved to line ${b}` }
    },
    removal: (file, random) => {
      const line = pickEventLine(file, random)
      const pieces = [file.between(1, line), file.between(line + 1, file.count + 1)]
      return { pieces, expectedOutput: new RegExp(`An event was removed before line ${line} `), description: `line ${line} was removed` }
    },
    'insertion of a copy': (file, random) => {
      const [sourceLine, beforeLine] = pickTwoEventLines(file, random)
      return {
        ...insertLine(file, beforeLine, file.line(sourceLine)),
        description: `a copy of line ${sourceLine} before line ${beforeLine}`,
      }
    },
    'insertion of a forged event': (file, random) => {
      const [templateLine, beforeLine] = pickTwoEventLines(file, random)
      const row = parseRow(file, templateLine)
      return {
        ...insertLine(file, beforeLine, forgeRow({ ...row, content: { ...row.content, id: randomUUID() } }, random)),
        description: `a forged event before line ${beforeLine}`,
      }
    },
    truncation: (file, random) => {
      const line = 1 + Math.floor(random() * file.count)
      const lineBytes = file.line(line)
      const pieces = [file.between(1, line), lineBytes.subarray(0, Math.floor(random() * (lineBytes.length - 1)))]
      return { pieces, expectedOutput: /cut off/, description: `truncated in line ${line}` }
    },
    'another key': (file, random) => {
      const footer = parseFooter(file)
      const getNoteBody = (note: string): string => note.slice(0, note.lastIndexOf('\n\n') + 1)
      const resignedFooter = {
        ...footer,
        checkpoint: signNote(getNoteBody(footer.checkpoint), otherKey),
        seal: signNote(getNoteBody(footer.seal!), otherKey),
      }
      const expectedOutput = new RegExp(`on line ${file.count} is not signed by the provided key`)
      const line = pickEventLine(file, random)
      const eventLine = random() < 0.5 ? file.line(line) : forgeRow(parseRow(file, line), random)
      const pieces = [file.between(1, line), eventLine, file.between(line + 1, file.count), toJsonLine(resignedFooter)]
      return { pieces, expectedOutput, description: 'signed by another key' }
    },
    'first line': (file, random) => {
      const header = JSON.parse(file.text(1)) as ExportHeader
      const edits: readonly object[] = [
        { ...header, size: header.size! - 1 },
        { ...header, origin: `${header.origin}0` },
        { ...header, filtered: true },
        { ...header, filter: { types: ['OwnerChanged'] } },
        { ...header, roomLedgerExport: 2 },
        { ...header, sealed: false },
        { ...header, note: 'nothing to see here' },
      ]
      const edit = edits[Math.floor(random() * edits.length)]!
      // If the header no longer says that the export is sealed, the verifier reports the seal as unexpected.
      return {
        ...replaceLine(file, 1, toJsonLine(edit)),
        expectedOutput: /Line 1 |on line 1\b/,
        description: `first line: ${JSON.stringify(edit)}`,
      }
    },
    'last line': (file, random) => {
      const { checkpoint, events, leaves, seal } = parseFooter(file)
      const leafBytes = Buffer.from(leaves!, 'base64')
      leafBytes[Math.floor(random() * leafBytes.length)]! ^= 1
      const edits: readonly object[] = [
        { checkpoint: checkpoint.replace(/\n(\d+)\n/, (_, size) => `\n${Number(size) + 1}\n`), events, leaves, seal },
        { checkpoint: checkpoint.slice(0, -10) + checkpoint.slice(-9), events, leaves, seal },
        { checkpoint, events: events + 1, leaves, seal },
        { checkpoint, events, leaves: leafBytes.toString('base64'), seal },
        { checkpoint, events, seal },
        { checkpoint, events, leaves },
        { checkpoint, events, leaves, seal: seal!.replace(/\nevents \d+\n/, '\nevents 1\n') },
      ]
      const editIndex = Math.floor(random() * edits.length)
      return {
        ...replaceLine(file, file.count, toJsonLine(edits[editIndex]!)),
        expectedOutput: new RegExp(`[Ll]ine ${file.count}\\b`),
        description: `last line, edit ${editIndex}`,
      }
    },
  }
}

/** Picks a random event line, which is any line except the header and the footer. */
const pickEventLine = (file: ExportFile, random: SeededRandom): number => 2 + Math.floor(random() * (file.count - 2))

const pickTwoEventLines = (file: ExportFile, random: SeededRandom): readonly [number, number] => {
  for (;;) {
    const [a, b] = [pickEventLine(file, random), pickEventLine(file, random)]
    if (a !== b) {
      return a < b ? [a, b] : [b, a]
    }
  }
}

const parseRow = (file: ExportFile, line: number): ExportRow => JSON.parse(file.text(line)) as ExportRow
const parseFooter = (file: ExportFile): ExportFooter => JSON.parse(file.text(file.count)) as ExportFooter
const toJsonLine = (value: object): Buffer => Buffer.from(`${JSON.stringify(value)}\n`)
const serializeRow = (row: Parameters<typeof formatExportRow>[0]): Buffer => Buffer.from(`${formatExportRow(row)}\n`)

const replaceLine = (file: ExportFile, line: number, replacement: Buffer): Pick<Alteration, 'pieces' | 'expectedOutput'> => ({
  pieces: [file.between(1, line), replacement, file.between(line + 1, file.count + 1)],
  expectedOutput: new RegExp(`Line ${line}( \\(event .*\\))? (was altered|cannot be read|does not match the export's filter|is revision)`),
})

const insertLine = (file: ExportFile, beforeLine: number, line: Buffer): Pick<Alteration, 'pieces' | 'expectedOutput'> => ({
  pieces: [file.between(1, beforeLine), line, file.between(beforeLine, file.count + 1)],
  expectedOutput: new RegExp(`Line ${beforeLine}( \\(event .*\\))? was inserted`),
})

/** Returns a copy of the event content with one random falsification. */
const falsifyContent = (content: ExportRow['content'], random: SeededRandom): ExportRow['content'] => {
  const data = content.data as JsonObject
  const metadata = content.metadata as JsonObject
  const versions: readonly ExportRow['content'][] = [
    { ...content, data: { ...data, to: `mallory-${Math.floor(random() * 1e6)}` } },
    { ...content, data: { ...data, more: true } },
    { ...content, metadata: { ...metadata, occurredAt: '2020-01-01T00:00:00.000Z' } },
    { ...content, metadata: { ...metadata, actor: { kind: 'account', id: 'mallory' } } },
    { ...content, stream: `${content.stream}0` },
    { ...content, type: 'RoomDestroyed', data: { roomId: 'x', cause: null } },
  ]
  return versions[Math.floor(random() * versions.length)]!
}

/** Forges a row as someone who knows the format would, with a commitment and leaf that match the falsified content. */
const forgeRow = ({ content, salt }: ExportRow, random: SeededRandom): Buffer => {
  const { data, metadata, ...rest } = falsifyContent(content, random)
  return serializeRow(toMerkleLeaf({ ...rest, data: data as JsonObject, metadata: { ...(metadata as JsonObject), salt: salt! } }))
}
