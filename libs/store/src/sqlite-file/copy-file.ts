import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { open, rm, stat, type FileHandle } from 'node:fs/promises'
import { DatabaseSync } from 'node:sqlite'
import { finished } from 'node:stream/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

// This file is also the entry point of a child process that loads nothing else, so it may import only Node's built-in modules.

const scriptPath = fileURLToPath(new URL(import.meta.url))
const copyCommand = 'copy-content'
const syncCommand = 'sync-content'
const syncIntervalMs = 50
/** A smaller database is synced quickly enough in one step. */
const minBytesForSteps = 32 * 1024 * 1024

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

/**
 * Runs a task that rewrites an open database, and syncs the database and its write-ahead log in small steps meanwhile. SQLite still makes
 * its own syncs, so a failure of these steps is ignored.
 *
 * The steps run in a child process, because the task blocks its thread, and because closing the file in this process would release
 * SQLite's locks on it.
 */
export const syncDatabaseDuring = async (path: string, task: () => Promise<void>): Promise<void> => {
  if ((await stat(path)).size < minBytesForSteps) {
    return task()
  }
  const child = spawn(process.execPath, [scriptPath, syncCommand, path], { stdio: ['pipe', 'ignore', 'ignore'] })
  const exit = once(child, 'close').catch(() => undefined)
  try {
    await task()
  } finally {
    child.stdin?.destroy()
    await exit
  }
}

const copyInChildProcess = async (from: string, to: string, signal: AbortSignal): Promise<void> => {
  const child = spawn(process.execPath, [scriptPath, copyCommand, from, to], {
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

/** The input also ends if the parent process is killed. */
const syncUntilInputEnds = async (path: string): Promise<void> => {
  const inputEnd = finished(process.stdin.resume())
  await Promise.all(
    [path, `${path}-wal`].map(async (name) => {
      await using file = await open(name, 'r+')
      await syncWhileWriting(file, inputEnd)
    }),
  )
}

const [, , command, from, to] = process.argv
if (command === copyCommand && from && to) {
  vacuumInto(from, to)
} else if (command === syncCommand && from) {
  void syncUntilInputEnds(from)
}
