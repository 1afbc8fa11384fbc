import { expect, it } from 'vitest'
import { findStartOfLoss } from '../../src/index.js'

const hourMs = 3_600_000
const backupAt = 100 * hourMs
const buildRun = (instance: string, until: number, waitingSince?: number) => ({
  id: `${instance}-${until}`,
  instance,
  host: 'host',
  startedAt: 0,
  until,
  waitingSince,
})

it('begins the loss of a restore a minute before the oldest callback that was still in an inbox', () => {
  const runs = [
    buildRun('a', backupAt, backupAt - hourMs),
    buildRun('b', backupAt - 10_000, backupAt - 2 * hourMs),
    buildRun('c', backupAt),
  ]

  expect(findStartOfLoss(runs)).toBe(backupAt - 2 * hourMs - 60_000)
})

it('ignores a backlog that was drained before the backup, or whose instance is gone', () => {
  const runs = [buildRun('gone', backupAt - 25 * hourMs, 1), buildRun('a', backupAt - hourMs, 1), buildRun('a', backupAt)]

  expect(findStartOfLoss(runs)).toBe(backupAt - 60_000)
})

it('begins no later than the earliest lost change, and allows for late callbacks only if some lost changes are unknown', () => {
  const runs = [buildRun('a', backupAt)]

  expect(findStartOfLoss(runs, backupAt + hourMs, true)).toBe(backupAt - 2_000)
  expect(findStartOfLoss(runs, backupAt - 8_000, true)).toBe(backupAt - 8_000)
  expect(findStartOfLoss(runs, backupAt - 8_000, false)).toBe(backupAt - 60_000)
  expect(findStartOfLoss(runs, backupAt - hourMs, false)).toBe(backupAt - hourMs)
  expect(findStartOfLoss([])).toBeUndefined()
})
