import { createReadStream, existsSync, statSync } from 'node:fs'
import {
  readExportLines,
  createTrustedKeyLookup,
  describeVerdict,
  formatVerifierMessage,
  parseRotationStatements,
  verifyExport,
  type TrustedKeyLookup,
  type ExportVerdict,
} from '#audit/export/verify'
import type { AdvanceProgress, RunWithProgress } from './progress.js'
import { toSingleLine, print, getErrorCode, UserError } from './run-command.js'
import { readFileOption } from './service-client.js'

export interface VerifyOptions {
  readonly key: string
  readonly checkpoint?: string | undefined
  readonly rotations?: string | undefined
  readonly origin?: string | undefined
  readonly allowUnsealed?: boolean | undefined
}

const silently: RunWithProgress = (_name, _total, work) => work(() => {})

/**
 * The command. Exit code 0: the export is what the ledger wrote; 1: it is not. @throws Refused when nothing can be verified
 * @param inStep shows the progress in kB. Default: not at all
 */
export const verifyExportFile = async (file: string, options: VerifyOptions, inStep = silently): Promise<number> => {
  const { checkpoint, allowUnsealed } = options
  const old = checkpoint === undefined ? undefined : readFileOption(['--checkpoint', checkpoint])
  const trust = trustIn(options)
  const size = file === '-' ? undefined : statSync(file, { throwIfNoEntry: false })?.size
  const verdict = await inStep('Verifying', size, (advance) =>
    verifyExport(readExportLines(bytesOf(file, advance)), { trust, old, allowUnsealed }),
  )
  if (!verdict.isExport) {
    throw new UserError(formatVerifierMessage({ code: 'not-an-export', values: { file: file === '-' ? 'Standard input' : file } }))
  }
  print(textOf(verdict))
  return verdict.ok ? 0 : 1
}

const trustIn = ({ key, rotations, origin }: VerifyOptions): TrustedKeyLookup => {
  // A verifier string may stand on the command line itself.
  const isText = /^[^+\s]+\+[\da-f]{8}\+\S+$/.test(key) && !existsSync(key)
  const read = createTrustedKeyLookup(
    isText ? key : readFileOption(['--key', key]),
    rotations === undefined ? [] : rotationsIn(rotations),
    origin,
  )
  if (!read.ok) {
    throw new UserError(`--key: ${read.why}`)
  }
  return read.trust
}

const rotationsIn = (file: string): readonly string[] => {
  const statements = parseRotationStatements(readFileOption(['--rotations', file]))
  if (!statements) {
    throw new UserError(`--rotations: ${file} is not what GET /v1/audit/public-keys answers`)
  }
  return statements
}

/** @param file `-` is standard input */
async function* bytesOf(file: string, advance: AdvanceProgress): AsyncGenerator<Buffer> {
  const pieces: AsyncIterable<Buffer> = file === '-' ? process.stdin : createReadStream(file)
  try {
    for await (const piece of pieces) {
      yield piece
      advance(piece.length)
    }
  } catch (error) {
    throw new UserError(`${file} cannot be read (${getErrorCode(error)})`, { cause: error })
  }
}

const textOf = (verdict: ExportVerdict): string => {
  const sentences = describeVerdict(verdict).map(
    (sentence, n) => `${n === 0 || verdict.ok || sentence.code === 'more' ? '' : '- '}${formatVerifierMessage(sentence)}`,
  )
  // The file may hold anything.
  return `${sentences.map(toSingleLine).join('\n')}\n`
}
