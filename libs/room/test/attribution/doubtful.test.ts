import { describe, expect, it } from 'vitest'
import { foldRoom, isDoubtfulOperation } from '../../src/index.js'
import { accepted, created, getOperation, observed, ownerChanged, recorded, requested } from '../support/fixtures.js'

const failed = () => recorded({ type: 'RequestUnresolved', data: { operationId: 'op', cause: 'http-502' } }, { source: 'command' })
const check = () => observed(true, 'ben').at(11_000, { source: 'reconciliation', operationId: 'op' })
const callback = (attribution: string) => ownerChanged('anna', 'ben').at(10_100, { operationId: 'op', attribution })

const isDoubtful = (listEvents: () => object[]): boolean => {
  const events = [created('anna').at(0), requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 10_000), ...listEvents()]
  return isDoubtfulOperation(getOperation(foldRoom(events), 'op'))
}

describe('a transfer', () => {
  it.each([
    ['a check', () => [failed(), check()]],
    ['a check after a crash', () => [check()]],
    ['an ambiguous callback', () => [failed(), callback('ambiguous')]],
    ['a check and then an ambiguous callback', () => [failed(), check(), callback('ambiguous')]],
  ])('without an OK is doubtful if it has only %s', (_, listEvents) => {
    expect(isDoubtful(listEvents)).toBe(true)
  })

  it.each([
    ['is still open', () => [failed()]],
    ['has its own callback', () => [failed(), callback('unique')]],
    ['gets its own callback after the check', () => [failed(), check(), callback('unique')]],
    ['has an OK and a check', () => [accepted('op', 10_200), check()]],
    ['has an OK after an ambiguous callback', () => [callback('ambiguous'), accepted('op', 10_200)]],
  ])('is not doubtful if it %s', (_, listEvents) => {
    expect(isDoubtful(listEvents)).toBe(false)
  })
})
