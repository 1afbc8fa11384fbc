import { expect, it } from 'vitest'
import { ownerChanged, roomEvent } from '../../../index/test/support/room-events.js'
import { createOwnerChangeCollector } from '../../src/export/verify/owner-changes.js'

const buildChange = (revision: number) => ({
  ...roomEvent(ownerChanged('r', `host-${revision}`, `host-${revision + 1}`), revision),
  stream: 'room-r',
  revision,
})

it('says that it lists no owner changes, instead of listing some, if an export has too many', () => {
  const collector = createOwnerChangeCollector(2)
  collector.add(buildChange(0))
  collector.add(buildChange(1))
  expect(collector.summarize({}).changes).toHaveLength(2)
  collector.add(buildChange(2))
  expect(collector.summarize({})).toMatchObject({ limitation: { code: 'too-many-owners' }, changes: undefined })
})

it('lists an owner change that was stored twice only once', () => {
  const collector = createOwnerChangeCollector()
  collector.add(buildChange(0))
  collector.add({ ...buildChange(0), revision: 1 })
  expect(collector.summarize({}).changes).toHaveLength(1)
})
