import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import type { EventToAppend } from '#store'

const program = fileURLToPath(new URL('./kurrent-engine-child.mjs', import.meta.url))
const vendorsPackage = '@kurrent/projections-testing'
/** The child process uses this to signal that the engine is unavailable. */
const unavailableExitCode = 3

export interface KurrentEngineOutput {
  readonly emitted: Readonly<Record<string, readonly { readonly type: string; readonly data: unknown }[]>>
  readonly states: Readonly<Record<string, unknown>>
  /** The event types for which the engine found no handler. */
  readonly unhandled: readonly string[]
}

/**
 * Runs Kurrent's own projection engine from npm (`@kurrent/projections-testing`, Apache-2.0). It is 77 MB, includes native code, and
 * needs glibc 2.38 or later, so it is not a dependency. To install it, run
 * `npm i --no-save @kurrent/projections-testing @kurrent/kurrentdb-client`. It runs in a child process to contain native crashes.
 *
 * @param from the package to load, or a fake of it
 * @returns an object with `why` if the engine cannot be loaded
 * @throws Error if the engine loads but then fails or rejects the source, which means that it disagrees with ours
 */
export const runOnKurrentEngine = async (
  question: { readonly source: string; readonly streams: readonly { readonly name: string; readonly events: readonly EventToAppend[] }[] },
  from = vendorsPackage,
): Promise<{ readonly why: string } | KurrentEngineOutput> => {
  const child = spawn(process.execPath, [program, from], { stdio: ['pipe', 'pipe', 'pipe'] })
  child.stdin.on('error', () => undefined).end(JSON.stringify(question))
  const ended = new Promise<string | number | null>((resolve, reject) => {
    child.on('error', reject).on('close', (code, signal) => resolve(signal ?? code))
  })
  const [answer, trouble, code] = await Promise.all([text(child.stdout), text(child.stderr), ended])
  if (code === unavailableExitCode) {
    return { why: trouble.trim() || `it said nothing, and ended with ${code}` }
  }
  if (code !== 0) {
    throw new Error(`the vendor's published engine ended with ${code}: ${trouble.trim() || 'it said nothing'}`)
  }
  return JSON.parse(answer) as KurrentEngineOutput
}
