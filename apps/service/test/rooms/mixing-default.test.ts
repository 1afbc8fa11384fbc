import { expect, it } from 'vitest'
import { createLogger } from '#platform/logging'
import { CreateRoomCommand, CreateRoomHandler } from '../../src/rooms/commands/create-room.handler.js'

it.each([
  [{ seatTemplate: 'Karaoke' }, 1],
  [{ seatTemplate: 'AudioSalon', isCloudRecordEnabled: false }, 1],
  [{ seatTemplate: 'Karaoke', isUnlimitedRoomEnabled: false }, 0],
  [{ seatTemplate: 'Karaoke', isCloudRecordEnabled: true }, 0],
  [{ seatTemplate: 'VideoDynamicGrid9Seats' }, 0],
])('says once that rooms like %j get no mixing, if that is by default', async (settings, count) => {
  const lines: string[] = []
  const handler = new CreateRoomHandler(
    { run: async () => undefined },
    undefined,
    createLogger('info', { write: (line) => lines.push(line) }),
  )

  for (const roomId of ['first', 'second']) {
    await handler.execute(new CreateRoomCommand(roomId, settings, undefined, {}))
  }

  expect(lines.filter((line) => line.includes('isUnlimitedRoomEnabled'))).toHaveLength(count)
})
