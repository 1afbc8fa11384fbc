import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import type { EventToAppend } from '#store'

const childScript = fileURLToPath(new URL('./kurrent-engine-child.mjs', import.meta.url))
const kurrentPackage = '@kurrent/projections-testing'
/** The child process exits with this code to signal that the engine is unavailable. */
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
 * @param packageName the package to load, or a fake of it
 * @returns an object with `why` if the engine cannot be loaded
 * @throws Error if the engine loads but then fails or rejects the source, which means that it disagrees with ours
 */
export const runOnKurrentEngine = async (
  input: { readonly source: string; readonly streams: readonly { readonly name: string; readonly events: readonly EventToAppend[] }[] },
  packageName = kurrentPackage,
): Promise<{ readonly why: string } | KurrentEngineOutput> => {
  const child = spawn(process.execPath, [childScript, packageName], { stdio: ['pipe', 'pipe', 'pipe'] })
  child.stdin.on('error', () => undefined).end(JSON.stringify(input))
  const exitStatus = new Promise<string | number | null>((resolve, reject) => {
    child.on('error', reject).on('close', (code, signal) => resolve(signal ?? code))
  })
  const [stdout, stderr, code] = await Promise.all([text(child.stdout), text(child.stderr), exitStatus])
  if (code === unavailableExitCode) {
    return { why: stderr.trim() || `no output, exit code ${code}` }
  }
  if (code !== 0) {
    throw new Error(`Kurrent's published engine exited with code ${code}: ${stderr.trim() || 'no output'}`)
  }
  return JSON.parse(stdout) as KurrentEngineOutput
}
