import { expect, it } from 'vitest'
import { toCloudEvent } from '../src/cloud-event.js'
import { buildEvent } from './fixtures.js'

// The expected values come from the CloudEvents "Auth Context" extension (cloudevents/spec, extensions/authcontext.md).
it.each([
  [{ kind: 'account', id: 'anna' }, 'app_user', 'anna'],
  [{ kind: 'account', id: 'unknown' }, 'app_user', 'unknown'],
  [{ kind: 'apiClient', id: 'administrator' }, 'api_key', 'administrator'],
  [{ kind: 'system', id: '@TIM#SYSTEM' }, 'system', '@TIM#SYSTEM'],
  // The vendor did not name the actor.
  [{ kind: 'system', id: 'unknown' }, 'unknown', 'unknown'],
  [undefined, 'unknown', 'unknown'],
])('maps the actor %j to the auth type %s', (actor, authtype, authid) => {
  const event = buildEvent('OwnerChanged')
  const stored = { ...event, stream: 'room-a', revision: 0, position: 0n, metadata: { ...event.metadata, actor } }
  expect(toCloudEvent(stored as unknown as Parameters<typeof toCloudEvent>[0], 'cursor', 'https://ledger.test')).toMatchObject({
    authtype,
    authid,
  })
})
