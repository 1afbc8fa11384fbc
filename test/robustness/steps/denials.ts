import type { LoggedEvent } from '../model/callback.js'
import { ensureEqual } from '../model/invariants.js'
import { read } from '../reading.js'
import { clock } from '../simulation/clock.js'
import type { Instance } from '../simulation/instance.js'
import { toCredentialId } from './names.js'
import { anyPerson, defineStep } from './step.js'

/** Records the employee's name and a mention of the person in the access log, which the room index copies. */
export const denyCommand = defineStep({
  weight: 4,
  isBlocking: true,
  args: { person: anyPerson },
  run: async (system, instance, { person }) => {
    const [name, account] = [system.employee, system.people[person]]
    if (!instance.isHealthy || system.model.mayBeErased(account)) {
      return
    }
    const token = await system.issuer!.token({
      sub: toCredentialId(name),
      name,
      permissions: 'rooms:read',
      exp: clock.now() / 1000 + 3_600,
    })
    await system.call(instance, 'DELETE', `/v1/rooms/with_${account}`, undefined, { authorization: `Bearer ${token}` })
  },
})

/** Each person's activity must have exactly the denied writes that the log has, with the same names. */
export const checkDeniedWrites = async (instance: Instance, events: readonly LoggedEvent[]): Promise<void> => {
  const denials = events.filter(({ data }) => data.status === 403 && data.method === 'DELETE')
  for (const [person, entries] of Map.groupBy(denials, ({ data }) => data.requestedBy.id)) {
    const { items } = await read(instance, `/v1/audit/activity?person=${person}&limit=500`)
    ensureEqual(
      'viewsAgree',
      Object.fromEntries(items.filter(({ call }) => call).map(({ eventId, roomId, requestedBy }) => [eventId, [roomId, requestedBy]])),
      Object.fromEntries(entries.map(({ id, data }) => [id, [toRoomId(data.path), data.requestedBy]])),
      `The denied writes of ${person}`,
    )
  }
}

const toRoomId = (path: string): string => decodeURIComponent(path.split('/').at(-1)!).replace('[unknown]', '')
