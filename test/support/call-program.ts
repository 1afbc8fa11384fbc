import { vi } from 'vitest'
import { createProgram } from '../../apps/cli/src/program.js'

/**
 * Runs a `room-ledger` command in this process, at a tenth of the cost of spawning one. Use `runProgram` to test
 * process-level behavior such as locks, signals, or the umask.
 */
export const callProgram = async (args: readonly string[], env: Readonly<Record<string, string>>, folder: string) => {
  const { env: ownEnv } = process
  const ownFolder = process.cwd()
  const said = { stdout: '', stderr: '' }
  const spies = [
    vi.spyOn(process, 'exit').mockImplementation((code) => {
      throw new Exit(code)
    }),
    ...(['stdout', 'stderr'] as const).map((name) =>
      vi.spyOn(process[name], 'write').mockImplementation((text) => Boolean((said[name] += text))),
    ),
  ]
  process.env = { PATH: ownEnv['PATH'], ...env }
  process.chdir(folder)
  process.exitCode = undefined
  try {
    await createProgram().parseAsync(args, { from: 'user' })
    return { code: Number(process.exitCode ?? 0), ...said }
  } catch (error) {
    if (error instanceof Exit) {
      return { code: Number(error.code ?? 0), ...said }
    }
    throw error
  } finally {
    process.exitCode = undefined
    process.chdir(ownFolder)
    process.env = ownEnv
    for (const spy of spies) {
      spy.mockRestore()
    }
  }
}

class Exit extends Error {
  constructor(readonly code: unknown) {
    super('The program ends.')
  }
}
