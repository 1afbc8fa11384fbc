// Baseline: a minimal Fastify server that acknowledges callbacks and, if a store is given, appends them first.
import fastify from 'fastify'
import { serveParentRequests } from '../child.js'
import type { Callback } from '../generator/callback.js'
import { appendToServer } from './server.js'
import { appendToFile } from './sqlite-file.js'
import { getStreamName, type Append } from './stream-of.js'

const openStore = async (store: string | undefined): Promise<Append | undefined> =>
  store?.startsWith('esdb') ? appendToServer(store) : store === undefined ? undefined : appendToFile(store)

const append = await openStore(process.argv[2])
const app = fastify()
const room = {
  roomId: 'a-room',
  status: 'active',
  owner: 'anna',
  life: 1,
  info: { roomName: 'Room', roomType: 'Live', maxMemberCount: 50 },
}
app.get('/v1/rooms/:roomId', async () => room)
app.post('/callbacks/live', async ({ body }) => {
  const callback = body as Callback
  await append?.(getStreamName(callback), callback)
  return { ActionStatus: 'OK', ErrorInfo: '', ErrorCode: 0 }
})
const url = await app.listen({ port: 0, host: '127.0.0.1' })

serveParentRequests(async () => ({ url }))
