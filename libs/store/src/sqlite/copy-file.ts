import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { fileURLToPath } from 'node:url'

// Runs as a program of its own too, which loads this file alone: so it imports nothing but Node's modules.

const program = fileURLToPath(new URL(import.meta.url))
const task = 'copy-content'

/**
 * Copies what a SQLite file holds now, and nothing of what it held before: `VACUUM INTO` reads one state while others write on. The copy
 * is on the disk when this resolves. It takes seconds, in a process of its own: a thread could not be ended before SQLite is done.
 *
 * @param signal ends it at once, and leaves an unfinished copy
 */
export const createCompactedCopy = async (from: string, to: string, signal: AbortSignal): Promise<void> => {
  const child = spawn(process.execPath, ['--disable-warning=ExperimentalWarning', program, task, from, to], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const end = () => child.kill('SIGKILL')
  signal.addEventListener('abort', end)
  let said = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => (said += text))
  try {
    const [code] = await once(child, 'close')
    if (code !== 0 && !signal.aborted) {
      throw new Error(/Error: .*/.exec(said)?.[0] ?? `the copy ended with ${code}`)
    }
  } finally {
    signal.removeEventListener('abort', end)
  }
}

const copy = (from: string, to: string): void => {
  rmSync(to, { force: true })
  // SQLite takes an empty file as it is, and would make one that others can read.
  writeFileSync(to, '', { mode: 0o600 })
  {
    using db = new DatabaseSync(from, { readOnly: true })
    db.prepare('VACUUM INTO ?').run(to)
  }
  const file = openSync(to, 'r+')
  try {
    fsyncSync(file)
  } finally {
    closeSync(file)
  }
}

const [, , asked, from, to] = process.argv
if (asked === task && from && to) {
  copy(from, to)
}
