import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

/**
 * Returns the code block of a Markdown page that contains `text`, exactly as a reader would copy it.
 * @throws Error unless exactly one block matches
 */
export const readCodeBlock = async (page: string, text: string): Promise<string> => {
  const markdown = await readFile(page, 'utf8')
  const blocks = [...markdown.matchAll(/^```\w+\n(.*?)^```$/gms)].map(([, code]) => code!).filter((code) => code.includes(text))
  if (blocks.length !== 1) {
    throw new Error(`Expected exactly one code block in ${page} to contain "${text}", but found ${blocks.length}.`)
  }
  return blocks[0]!
}

/** Writes a fake `npx` to a directory. With that directory on the PATH, `npx room-ledger …` runs the program under test. */
export const writeNpx = async (directory: string, buildDirectory: string): Promise<void> => {
  const program = `"${process.execPath}" --disable-warning=ExperimentalWarning "${buildDirectory}/dist/apps/cli/src/main.js"`
  await writeFile(join(directory, 'npx'), `#!/bin/sh\nshift\nexec ${program} "$@"\n`, { mode: 0o755 })
}

export interface ExternalProgram {
  readonly ended: Promise<unknown>
  /** Returns the program's combined standard output and standard error. */
  output(): string
  /** Sends SIGTERM to the program, but not to its child processes. */
  stop(): void
  /** Sends SIGKILL to the program and all of its child processes. */
  kill(): Promise<void>
}

/** Starts an external program. Its environment contains only `env`, PATH, and HOME. */
export const startExternalProgram = (
  command: string,
  args: readonly string[],
  { cwd, env = {} }: { readonly cwd?: string; readonly env?: Readonly<Record<string, string>> } = {},
): ExternalProgram => {
  const { PATH, HOME } = process.env
  // Use a separate process group, so that killing a shell also kills its children.
  const child = spawn(command, args, { cwd, env: { PATH, HOME, ...env }, stdio: ['ignore', 'pipe', 'pipe'], detached: true })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (output += text))
  }
  const ended = once(child, 'close')
  return {
    ended,
    output: () => output,
    stop: () => void child.kill('SIGTERM'),
    kill: async () => {
      if (child.exitCode === null && child.signalCode === null) {
        process.kill(-child.pid!, 'SIGKILL')
      }
      await ended
    },
  }
}
