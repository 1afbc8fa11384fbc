import { expect, it } from 'vitest'
import { foldRoom } from '../../src/index.js'
import { accepted, created, requested, updated } from '../support/fixtures.js'

/** Folds a room with this many confirmed commands, and counts how often a field of an event is read. */
const countReads = (commandCount: number): number => {
  const commands = Array.from({ length: commandCount }, (_, index) => [
    requested('RoomUpdateRequested', `op-${index}`, { roomName: `${index}` }, 1_000 * index + 1),
    accepted(`op-${index}`, 1_000 * index + 2),
    updated({ roomName: `${index}` }).at(1_000 * index + 3, { operationId: `op-${index}`, attribution: 'unique' }),
  ])
  let count = 0
  const countRead = (event, field) => {
    count += 1
    return event[field]
  }
  const room = foldRoom(
    [created('anna').at(0, {}, { revision: -1 }), ...commands.flat()].map((event) => new Proxy(event, { get: countRead })),
  )
  expect(room.operations.filter(({ status }) => status === 'confirmed')).toHaveLength(commandCount)
  return count
}

it('folds ten times the commands with at most twelve times the work', () => {
  expect(countReads(1_000) / countReads(100)).toBeLessThan(12)
})
