import { describe, expect, it } from 'vitest'
import { foldRoom } from '../../src/index.js'
import { at, destroyed, getOperation } from '../support/fixtures.js'
import { start, command, transfer, rename, takeDown, resolve } from '../support/ok-findings.js'

describe("a command that the vendor accepts and ignores, if the room's create callback is lost", () => {
  const read = { owner: 'anna', info: { roomName: 'a' }, createdAt: at(10_000) }
  const commands = [
    ['transfer', (ms) => transfer('op', 'ben', ms)],
    ['rename', (ms) => rename('op', 'b', ms)],
    ['destroy', (ms) => takeDown('op', ms)],
  ]

  it.each(commands)('is rejected if the %s directly follows the create', (_, listEvents) => {
    const events = [...command('RoomCreationRequested', 'create', { owner: 'anna', roomName: 'a' }, 10_200), ...listEvents(10_500)]
    const state = resolve(resolve(foldRoom(events), 'create', read), 'op', read, 41_000)

    expect(getOperation(state, 'op').status).toBe('rejected')
    expect(state.life).toMatchObject({ life: 1, status: 'active', owner: 'anna' })
  })

  it.each(commands)("is rejected if only the estimate of the vendor's clock puts the %s before the create", (_, listEvents) => {
    const state = resolve(foldRoom([start(), destroyed().at(2_000), ...listEvents(9_000)]), 'op', read)

    expect(getOperation(state, 'op').status).toBe('rejected')
  })

  it.each(commands)('cannot be told from one that took effect, if the %s went to an earlier room', (_, listEvents) => {
    const state = resolve(foldRoom([start(), destroyed().at(2_000), ...listEvents(8_000)]), 'op', read)

    expect(getOperation(state, 'op').status).toBe('confirmed')
  })
})
