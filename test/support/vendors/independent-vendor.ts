import { createHash, createHmac } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { inflateSync } from 'node:zlib'

export interface IndependentVendorSettings {
  readonly sdkAppId: number
  readonly adminAccount: string
  readonly secretKey: string
  readonly token: string
}

/** The request body fields that the commands read. */
interface Body {
  readonly RoomId?: string
  readonly NewOwner_Account?: string
  readonly RoomInfo?: Readonly<Record<string, string>>
}

interface Room {
  readonly name: string
  owner: string
}

/** Serializes an account as the vendor's samples do: an all-digit ID becomes an unquoted number, however long (trtc 64423). */
const serializeAccount = (id: string): string => (/^\d+$/.test(id) ? id : JSON.stringify(id))

/**
 * Starts a second fake vendor, written only from the vendor's documentation. It shares no code with the service or the sandbox,
 * and it differs from the sandbox wherever the documentation allows: unquoted numeric accounts, no RequestId, no totals,
 * EventTime inside RoomInfo on creation, and callbacks that arrive before the response to the call that caused them.
 */
export const startIndependentVendor = async ({ sdkAppId, adminAccount, secretKey, token }: IndependentVendorSettings) => {
  const rooms = new Map<string, Room>()
  const calls: string[] = []
  const acknowledgements: unknown[] = []
  let callbackUrl = ''
  let isGatewayBroken = false

  /** Verifies the query and its version 2.0 UserSig (trtc 69883). Returns 0 if they are valid, or the vendor's error code. */
  const verifyQuery = (query: URLSearchParams): number => {
    if (query.get('sdkappid') !== String(sdkAppId)) {
      return 60006
    }
    if (query.get('contenttype') !== 'json' || !/^\d{1,10}$/.test(query.get('random') ?? '')) {
      return 60025
    }
    const base64UserSig = (query.get('usersig') ?? '').replaceAll('*', '+').replaceAll('-', '/').replaceAll('_', '=')
    let userSig: Record<string, unknown>
    try {
      userSig = JSON.parse(inflateSync(Buffer.from(base64UserSig, 'base64')).toString('utf8'))
    } catch {
      return 70003
    }
    if (userSig['TLS.ver'] !== '2.0' || userSig['TLS.identifier'] !== query.get('identifier')) {
      return 70013
    }
    if (userSig['TLS.sdkappid'] !== sdkAppId) {
      return 70014
    }
    const [time, expire] = [Number(userSig['TLS.time']), Number(userSig['TLS.expire'])]
    const signedContent = `TLS.identifier:${String(userSig['TLS.identifier'])}\nTLS.sdkappid:${sdkAppId}\nTLS.time:${time}\nTLS.expire:${expire}\n`
    if (createHmac('sha256', secretKey).update(signedContent).digest('base64') !== userSig['TLS.sig']) {
      return 70009
    }
    if (Date.now() / 1000 > time + expire) {
      return 70001
    }
    return userSig['TLS.identifier'] === adminAccount ? 0 : 60010
  }

  const sendCallback = async (command: string, fields: string): Promise<void> => {
    const requestTime = String(Math.floor(Date.now() / 1000))
    const sign = createHash('sha256')
      .update(token + requestTime)
      .digest('hex')
    const url = `${callbackUrl}?SdkAppid=${sdkAppId}&CallbackCommand=${command}&contenttype=json&Sign=${sign}&RequestTime=${requestTime}`
    const body = `{"CallbackCommand":"${command}","Operator_Account":${serializeAccount(adminAccount)},${fields}}`
    const response = await fetch(url, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body }).catch(() => undefined)
    // An undeliverable callback is lost, because the vendor does not retry.
    if (response) {
      acknowledgements.push(await response.json())
    }
  }

  const success = { code: 0, response: '' }
  const roomNotFound = { code: 100004, response: '' }
  const commands: Record<string, (body: Body) => Promise<typeof success>> = {
    create_room: async ({ RoomInfo = {} }: Body) => {
      const { RoomId = '', Owner_Account = adminAccount, RoomName = RoomId, RoomType, SeatTemplate } = RoomInfo
      if (RoomId === '' || RoomType !== 'Live' || !SeatTemplate) {
        return { code: 100002, response: '' }
      }
      if (rooms.has(RoomId)) {
        return { code: 100003, response: '' }
      }
      rooms.set(RoomId, { name: RoomName, owner: Owner_Account })
      const info = `"RoomId":"${RoomId}","RoomName":${JSON.stringify(RoomName)},"RoomType":"Live","Owner_Account":${serializeAccount(Owner_Account)}`
      await sendCallback(
        'Live.CallbackAfterCreateRoom',
        `"RoomInfo":{${info},"CreateTime":${Math.floor(Date.now() / 1000)},"EventTime":${Date.now()}}`,
      )
      return success
    },
    change_room_owner: async ({ RoomId = '', NewOwner_Account = '' }: Body) => {
      const room = rooms.get(RoomId)
      if (!room) {
        return roomNotFound
      }
      const owners = `"CurrentOwner_Account":${serializeAccount(NewOwner_Account)},"OriginalOwner_Account":${serializeAccount(room.owner)}`
      room.owner = NewOwner_Account
      await sendCallback('Live.CallbackAfterChangeOwner', `"RoomId":"${RoomId}","EventTime":${Date.now()},${owners}`)
      return success
    },
    destroy_room: async ({ RoomId = '' }: Body) => {
      if (!rooms.delete(RoomId)) {
        return roomNotFound
      }
      await sendCallback('Live.CallbackAfterDestroyRoom', `"RoomId":"${RoomId}","EventType":"DestroyByUser","EventTime":${Date.now()}`)
      return success
    },
    get_room_info: async ({ RoomId = '' }: Body) => {
      const room = rooms.get(RoomId)
      if (!room) {
        return roomNotFound
      }
      const info = `"RoomId":"${RoomId}","RoomName":${JSON.stringify(room.name)},"RoomType":"Live","Owner_Account":${serializeAccount(room.owner)}`
      return { code: 0, response: `,"Response":{"RoomInfo":{${info},"TakeSeatMode":1}}` }
    },
  }

  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { pathname, searchParams } = new URL(request.url!, 'http://vendor')
    calls.push(`${request.method} ${pathname}`)
    const command = commands[/^\/v4\/live_engine_http_srv\/(\w+)$/.exec(pathname)?.[1] ?? '']
    const body = await text(request)
    const errorCode = command ? verifyQuery(searchParams) : 60009
    const { code, response: responseFields } =
      errorCode === 0 ? await command!(JSON.parse(body) as Body) : { code: errorCode, response: '' }
    if (isGatewayBroken && !pathname.endsWith('/get_room_info')) {
      response.statusCode = 502
      return void response.end('<html>Bad Gateway</html>')
    }
    response.setHeader('Content-Type', 'text/plain')
    response.end(`{"ActionStatus":"${code === 0 ? 'OK' : 'FAIL'}","ErrorCode":${code},"ErrorInfo":""${responseFields}}`)
  }

  const server = createServer((request, response) => void handle(request, response).catch(() => response.destroy())).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    rooms,
    /** The method and path of each request received. */
    calls,
    /** The response bodies that the service returned for callbacks. */
    acknowledgements,
    /** While enabled, writes take effect but get an immediate 502 response. */
    breakGateway: (isBroken: boolean): void => void (isGatewayBroken = isBroken),
    setCallbackUrl: (url: string): void => void (callbackUrl = url),
    close: async (): Promise<void> => {
      server.close()
      server.closeAllConnections()
      await once(server, 'close')
    },
  }
}
export type IndependentVendor = Awaited<ReturnType<typeof startIndependentVendor>>
