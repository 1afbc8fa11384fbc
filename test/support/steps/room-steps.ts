import { expect } from 'vitest'
import { eventually, type World } from '../service/world.js'

export type CommandKind = 'create-room' | 'update-room' | 'change-owner' | 'destroy-room'
export const commandKinds: readonly CommandKind[] = ['create-room', 'update-room', 'change-owner', 'destroy-room']
export const vendorApiByCommand: Readonly<Record<CommandKind, string>> = {
  'create-room': 'create_room',
  'update-room': 'update_room_info',
  'change-owner': 'change_room_owner',
  'destroy-room': 'destroy_room',
}

/** Creates the helpers for operation tests: actions at the vendor, commands to the service, and queries of both. */
export const createRoomSteps = (world: World) => {
  const callSandbox = async (method: string, path: string, body?: object) => {
    const response = await fetch(`${world.sandbox.url}/_sandbox/${path}`, { method, ...(body && { body: JSON.stringify(body) }) })
    const text = await response.text()
    if (!response.ok) {
      throw new Error(`The sandbox rejected the request to ${path}: ${text}`)
    }
    return text === '' ? {} : JSON.parse(text)
  }
  const get = async (path: string) => (await world.api('get', path)).body
  const getRoomPath = (roomId: string): string => `/v1/rooms/${encodeURIComponent(roomId)}`

  return {
    /** Replaces the sandbox's fault settings. Omitted faults are turned off. */
    setFaults: (faults: object = {}) => callSandbox('PUT', 'faults', faults),
    /** Performs a client action directly at the vendor, bypassing the service. */
    actAtVendor: (action: string, roomId: string, overrides: object = {}) =>
      callSandbox('POST', 'act', { account: 'anna', roomId, action, ...overrides }),
    /** Returns the room as the vendor sees it. */
    getVendorRoom: async (roomId: string) =>
      (await callSandbox('GET', 'rooms')).items.find((room: { roomId: string }) => room.roomId === roomId),
    /** Lists the callback commands that the vendor sent or intended to send for a room. */
    listCallbackCommands: (roomId: string): string[] =>
      world.sandbox.deliveries().flatMap((delivery) => (delivery.roomId === roomId ? [delivery.command] : [])),

    create: (roomId: string, overrides: object = {}) =>
      world.api('post', '/v1/rooms').send({ roomId, seatTemplate: 'Karaoke', owner: 'anna', roomName: 'First', ...overrides }),
    update: (roomId: string, info: object) => world.api('patch', getRoomPath(roomId)).send(info),
    changeOwner: (roomId: string, newOwner: string) => world.api('put', `${getRoomPath(roomId)}/owner`).send({ newOwner }),
    destroy: (roomId: string) => world.api('delete', getRoomPath(roomId)),
    reconcile: (roomId: string) => world.api('post', `${getRoomPath(roomId)}/reconcile`),
    /** Sends a command of the given kind, with parameters that change a room made by `create`. */
    sendCommand(kind: CommandKind, roomId: string) {
      switch (kind) {
        case 'create-room':
          return this.create(roomId)
        case 'update-room':
          return this.update(roomId, { roomName: 'Second' })
        case 'change-owner':
          return this.changeOwner(roomId, 'ben')
        case 'destroy-room':
          return this.destroy(roomId)
      }
    },
    /** Creates the room if a command of the given kind needs it to exist. */
    async prepare(kind: CommandKind, roomId: string) {
      if (kind !== 'create-room') {
        expect((await this.create(roomId).set('Prefer', 'wait=30')).status).toBe(200)
      }
    },

    getRoom: (roomId: string) => get(getRoomPath(roomId)),
    getHistory: async (roomId: string) => (await get(`${getRoomPath(roomId)}/history?limit=500`)).items,
    getOwners: (roomId: string) => get(`${getRoomPath(roomId)}/owners`),
    getOperation: (operationId: string) => get(`/v1/operations/${operationId}`),
    /** Waits until an operation is confirmed or rejected. */
    waitForOutcome: (operationId: string) =>
      eventually(
        () => get(`/v1/operations/${operationId}`),
        ({ status }) => status === 'confirmed' || status === 'rejected',
      ),
  }
}
