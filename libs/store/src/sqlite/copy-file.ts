import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { open, rm, type FileHandle } from 'node:fs/promises'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

// This file is also the entry point of a child process that loads nothing else, so it may import only Node's built-in modules.

const scriptPath = fileURLToPath(new URL(import.meta.url))
const copyCommand = 'copy-content'
const syncIntervalMs = 50

/**
 * Copies the current content of a SQLite file, without any remnants of deleted data. `VACUUM INTO` reads a snapshot while writes
 * continue. The copy is durable when the promise resolves.
 *
 * Copying takes seconds. It runs in a child process, because a worker thread cannot be terminated until SQLite returns.
 *
 * @param signal Stops the copy immediately and leaves an incomplete file.
 */
export const createCompactedCopy = async (from: string, to: string, signal: AbortSignal): Promise<void> => {
  await rm(to, { force: true })
  // Create the file in advance with restricted permissions, because a file created by SQLite would be readable by other users. SQLite
  // accepts an existing empty file.
  await using copy = await open(to, 'wx', 0o600)
  if (!signal.aborted) {
    await syncWhileWriting(copy, copyInChildProcess(from, to, signal))
  }
}

/** Syncs a file in small steps. One large sync at the end would occupy the disk, and the store's commits would have to wait for it. */
export const syncWhileWriting = async (file: Pick<FileHandle, 'sync'>, writing: Promise<void>): Promise<void> => {
  try {
    for (let isWritten = false; !isWritten;) {
      isWritten = await Promise.race([writing.then(() => true), delay(syncIntervalMs, false)])
      await file.sync()
    }
  } finally {
    // The caller removes the file after a failure, so the writer must have finished.
    await writing
  }
}

const copyInChildProcess = async (from: string, to: string, signal: AbortSignal): Promise<void> => {
  const child = spawn(process.execPath, ['--disable-warning=ExperimentalWarning', scriptPath, copyCommand, from, to], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const killChild = (): boolean => child.kill('SIGKILL')
  signal.addEventListener('abort', killChild)
  let stderr = ''
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (stderr += chunk))
  try {
    const [exitCode] = await once(child, 'close')
    if (exitCode !== 0 && !signal.aborted) {
      throw new Error(/Error: .*/.exec(stderr)?.[0] ?? `The process that copies the database exited with code ${exitCode}`)
    }
  } finally {
    signal.removeEventListener('abort', killChild)
  }
}

const vacuumInto = (from: string, to: string): void => {
  using db = new DatabaseSync(from, { readOnly: true })
  db.prepare('VACUUM INTO ?').run(to)
}

const [, , command, from, to] = process.argv
if (command === copyCommand && from && to) {
  vacuumInto(from, to)
}
