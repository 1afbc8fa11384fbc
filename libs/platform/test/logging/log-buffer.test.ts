import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { LogBuffer } from '../../src/logging/log-buffer.js'

/** A destination that accepts `freeBytes` more bytes, and then fails with the error code. */
const createDestination = (code: string, freeBytes: number) => {
  const destination = { freeBytes, content: '' }
  const buffer = new LogBuffer((bytes) => {
    if (destination.freeBytes === 0) {
      throw Object.assign(new Error(code), { code })
    }
    const accepted = bytes.subarray(0, destination.freeBytes)
    destination.freeBytes -= accepted.length
    destination.content += accepted.toString()
    return accepted.length
  }, 10)
  const log = (...lines: string[]): void => lines.forEach((line) => buffer.write(Buffer.from(`${line}\n`)))
  return { destination, buffer, log }
}

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it('writes a log line immediately, even if it is larger than the buffer', () => {
  const { destination, log } = createDestination('ENOSPC', 100)

  log('more than ten bytes')

  expect(destination.content).toBe('more than ten bytes\n')
})

describe.each(['ENOSPC', 'EAGAIN', 'EPIPE'])('the log buffer after a write fails with %s', (code) => {
  it('counts dropped lines and writes the buffered lines in order once the destination recovers', () => {
    const { destination, buffer, log } = createDestination(code, 6)

    log('one', 'two', 'three', 'four', 'five\nsix')
    vi.advanceTimersByTime(1000)
    expect(destination.content).toBe('one\ntw')
    expect(buffer.droppedLines).toBe(3)

    destination.freeBytes = 100
    vi.advanceTimersByTime(1000)
    expect(destination.content).toBe('one\ntwo\nthree\n')
    expect(vi.getTimerCount()).toBe(0)
  })

  it('accepts a new line as soon as the destination recovers, without waiting for the retry timer', () => {
    const { destination, log } = createDestination(code, 0)
    log('123456789')

    destination.freeBytes = 100
    log('next')

    expect(destination.content).toBe('123456789\nnext\n')
  })
})
