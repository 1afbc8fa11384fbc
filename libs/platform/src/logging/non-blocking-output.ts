import { constants, fstatSync, openSync, writeSync } from 'node:fs'
import { isatty } from 'node:tty'
import { LogBuffer } from './log-buffer.js'

const maxBufferedBytes = 1024 * 1024
/** How long to wait for logs to flush on exit. Shutdown may already have taken 9 s, and the total must stay under 10 s. */
const exitFlushTimeoutMs = 800
const exitFlushIntervalMs = 2

const buffers = new Map<'stdout' | 'stderr', LogBuffer>()

/**
 * Routes stdout and stderr through bounded buffers, so that a full disk, a stalled reader, or a closed pipe cannot block or crash the
 * process. This covers the logger, `console`, Node's warnings, and worker threads, because all of them write to these two streams.
 *
 * Call it at the start of a long-running program. Do not use it in a CLI command that prints results, because lines may be dropped.
 */
export const makeOutputNonBlocking = (): void => {
  if (buffers.size > 0) {
    return
  }
  for (const name of ['stdout', 'stderr'] as const) {
    const stream = process[name]
    const fd = openNonBlocking(stream.fd)
    const buffer = new LogBuffer((bytes) => writeSync(fd, bytes), maxBufferedBytes)
    buffers.set(name, buffer)
    stream._write = (chunk: Buffer | string, encoding, callback) => {
      buffer.write(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk)
      callback()
    }
    // Remove `_writev`, so that batched (corked) writes also go through `_write` above.
    Object.assign(stream, { _writev: undefined })
  }
  process.once('exit', flushBeforeExit)
}

/** The number of lines that each stream has dropped since the process started. */
export const getDroppedLines = (): { readonly stream: string; readonly count: number }[] =>
  [...buffers].map(([stream, buffer]) => ({ stream, count: buffer.droppedLines }))

/**
 * Returns a non-blocking file descriptor for the same output, if possible. Node makes pipes and sockets non-blocking, but any process that
 * shares the descriptor can undo that, and terminals always block. On Linux, reopening a pipe or terminal gives this process a descriptor
 * with its own flags.
 */
const openNonBlocking = (fd: number): number => {
  try {
    if (process.platform === 'linux' && (isatty(fd) || fstatSync(fd).isFIFO())) {
      return openSync(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY)
    }
  } catch {
    // Fall back to the inherited descriptor. Reopening fails if the pipe has no reader, another user owns it, or /proc is not mounted.
  }
  return fd
}

/** Gives a slow reader time to catch up. Timers no longer run during exit, so this sleeps synchronously. */
const flushBeforeExit = (): void => {
  const deadline = performance.now() + exitFlushTimeoutMs
  const sleeper = new Int32Array(new SharedArrayBuffer(4))
  const flushAll = (): string[] => [...buffers.values()].map((buffer) => buffer.flush())
  while (flushAll().includes('busy') && performance.now() < deadline) {
    Atomics.wait(sleeper, 0, 0, exitFlushIntervalMs)
  }
}
