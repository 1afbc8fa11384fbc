import { createReadStream, existsSync, statSync } from 'node:fs'
import { linesOf, readTrust, reportOf, say, statementsIn, verifyExport, type Trust, type Verdict } from '#audit/export/verify'
import type { Advance, InStep } from './progress.js'
import { oneLine, print, reasonOf, Refused } from './run-command.js'
import { readNamed } from './service.js'

export interface VerifyOptions {
  readonly key: string
  readonly checkpoint?: string | undefined
  readonly rotations?: string | undefined
  readonly origin?: string | undefined
  readonly allowUnsealed?: boolean | undefined
}

const silently: InStep = (_name, _total, work) => work(() => {})

/**
 * The command. Exit code 0: the export is what the ledger wrote; 1: it is not. @throws Refused when nothing can be verified
 * @param inStep shows the progress in kB. Default: not at all
 */
export const verify = async (file: string, options: VerifyOptions, inStep = silently): Promise<number> => {
  const { checkpoint, allowUnsealed } = options
  const old = checkpoint === undefined ? undefined : readNamed(['--checkpoint', checkpoint])
  const trust = trustIn(options)
  const size = file === '-' ? undefined : statSync(file, { throwIfNoEntry: false })?.size
  const verdict = await inStep('Verifying', size, (advance) => verifyExport(linesOf(bytesOf(file, advance)), { trust, old, allowUnsealed }))
  if (!verdict.isExport) throw new Refused(say({ code: 'not-an-export', values: { file: file === '-' ? 'Standard input' : file } }))
  print(textOf(verdict))
  return verdict.ok ? 0 : 1
}

const trustIn = ({ key, rotations, origin }: VerifyOptions): Trust => {
  // A verifier string may stand on the command line itself.
  const isText = /^[^+\s]+\+[\da-f]{8}\+\S+$/.test(key) && !existsSync(key)
  const read = readTrust(isText ? key : readNamed(['--key', key]), rotations === undefined ? [] : rotationsIn(rotations), origin)
  if (!read.ok) throw new Refused(`--key: ${read.why}`)
  return read.trust
}

const rotationsIn = (file: string): readonly string[] => {
  const statements = statementsIn(readNamed(['--rotations', file]))
  if (!statements) throw new Refused(`--rotations: ${file} is not what GET /v1/audit/public-keys answers`)
  return statements
}

/** @param file `-` is standard input */
async function* bytesOf(file: string, advance: Advance): AsyncGenerator<Buffer> {
  const pieces: AsyncIterable<Buffer> = file === '-' ? process.stdin : createReadStream(file)
  try {
    for await (const piece of pieces) {
      yield piece
      advance(piece.length)
    }
  } catch (error) {
    throw new Refused(`${file} cannot be read (${reasonOf(error)})`, { cause: error })
  }
}

const textOf = (verdict: Verdict): string => {
  const sentences = reportOf(verdict).map(
    (sentence, n) => `${n === 0 || verdict.ok || sentence.code === 'more' ? '' : '- '}${say(sentence)}`,
  )
  // The file may hold anything.
  return `${sentences.map(oneLine).join('\n')}\n`
}
