import { vi } from 'vitest'
import { createProgram } from '../../../apps/cli/src/program.js'

/**
 * Runs a `room-ledger` command in this process, at a tenth of the cost of spawning one. Use `runProgram` to test
 * process-level behavior such as locks, signals, or the umask.
 */
export const callProgram = async (
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  directory: string,
  create = createProgram,
) => {
  const { env: originalEnv } = process
  const originalDirectory = process.cwd()
  const output = { stdout: '', stderr: '' }
  const spies = [
    vi.spyOn(process, 'exit').mockImplementation((code) => {
      throw new ProcessExitError(code)
    }),
    ...(['stdout', 'stderr'] as const).map((name) =>
      vi.spyOn(process[name], 'write').mockImplementation((text) => Boolean((output[name] += text))),
    ),
  ]
  process.env = { PATH: originalEnv['PATH'], ...env }
  process.chdir(directory)
  process.exitCode = undefined
  try {
    await create().parseAsync(args, { from: 'user' })
    return { code: Number(process.exitCode ?? 0), ...output }
  } catch (error) {
    if (error instanceof ProcessExitError) {
      return { code: Number(error.code ?? 0), ...output }
    }
    throw error
  } finally {
    process.exitCode = undefined
    process.chdir(originalDirectory)
    process.env = originalEnv
    for (const spy of spies) {
      spy.mockRestore()
    }
  }
}

class ProcessExitError extends Error {
  constructor(readonly code: unknown) {
    super('The program called process.exit().')
  }
}
