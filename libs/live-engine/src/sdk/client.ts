import {
  createLiveEngine,
  type NewRoomInfo,
  type UpdatableRoomInfo,
  type VendorFailure,
  type VendorResult,
  type VendorRoom,
} from '#live-engine'
import type { Statistics } from '#room'

export interface ClientOptions {
  /** The API host of your application's region, such as `https://adminapisgp.im.qcloud.com`. */
  readonly baseUrl: string
  readonly sdkAppId: number
  /** The App admin account that makes the calls. */
  readonly adminAccount: string
  /** The application's secret key, which signs each call (the UserSig). The key itself is never sent. */
  readonly secretKey: string
  /** The timeout for a response in milliseconds, which is also the deadline for starting a retry. Defaults to 5000. */
  readonly timeoutMs?: number
  /** The maximum calls per second to each API. Defaults to 200, the vendor's limit per application. */
  readonly rateLimit?: number
}

/** A client for the vendor's room APIs. Each method throws a `VendorError` unless the vendor reports success. */
export interface Client {
  readonly createRoom: (
    room: { readonly roomId: string; readonly seatTemplate: string; readonly owner?: string } & NewRoomInfo,
  ) => Promise<void>
  readonly updateRoomInfo: (room: { readonly roomId: string } & UpdatableRoomInfo) => Promise<void>
  readonly changeRoomOwner: (change: { readonly roomId: string; readonly newOwner: string }) => Promise<void>
  /** Destroys a room. Returns the broadcast's statistics, such as viewer and gift counts, if the vendor reports them. */
  readonly destroyRoom: (room: { readonly roomId: string }) => Promise<Statistics | undefined>
  readonly getRoomInfo: (room: { readonly roomId: string }) => Promise<VendorRoom>
  /**
   * Lists public rooms, at most 20 per page.
   * @param page.next The `next` value of the previous page. The last page returns an empty string.
   */
  readonly getRoomList: (page?: {
    readonly next?: string
    readonly count?: number
  }) => Promise<{ readonly rooms: readonly VendorRoom[]; readonly next: string }>
  /** Closes the connections after the calls in flight have finished. */
  readonly close: () => Promise<void>
}

/** Thrown if a vendor call does not succeed. */
export class VendorError extends Error {
  override readonly name = 'VendorError'
  /**
   * Why the call failed:
   * - `refused`: the vendor rejected the call.
   * - `throttled`: the call was still rate-limited after several retries.
   * - `configuration`: there is a problem with the account, the key, or the billing plan.
   * - `held`: the call was not sent, because too many calls are queued or the vendor is unreachable.
   * - `unknown`: there was no clear response, and the call may have taken effect.
   */
  readonly outcome: VendorFailure['outcome']
  /** The vendor's `ErrorCode`. */
  readonly errorCode: number | undefined
  /** The vendor's request ID, which you can quote to its support team. */
  readonly requestId: string | undefined

  constructor(method: string, failure: VendorFailure) {
    const { outcome, vendor } = failure
    const details = vendor?.errorCode === undefined ? '' : ` (${vendor.errorCode} ${vendor.errorInfo ?? ''})`
    super(`${method}: ${outcome}${'cause' in failure ? `, ${failure.cause}` : ''}${details}`)
    this.outcome = outcome
    this.errorCode = vendor?.errorCode
    this.requestId = vendor?.requestId
  }
}

/**
 * Creates a client for the vendor's room APIs. The client signs requests and respects the rate limit. It retries reads, as well as any
 * call that the vendor did not execute. It never retries a write with an unknown outcome, so check the room with `getRoomInfo` before you
 * retry such a write yourself.
 * @throws TypeError if `baseUrl` is not a URL
 */
export const createClient = (options: ClientOptions): Client => {
  const engine = createLiveEngine({ timeoutMs: 5000, ...options })
  const unwrapOrThrow = async <Response extends object>(method: string, call: Promise<VendorResult<Response>>) => {
    const result = await call
    if (result.outcome !== 'ok') {
      throw new VendorError(method, result)
    }
    return result
  }
  return {
    createRoom: async ({ roomId, seatTemplate, owner, ...info }) =>
      void (await unwrapOrThrow('createRoom', engine.createRoom({ roomId, seatTemplate, ...(owner !== undefined && { owner }), info }))),
    updateRoomInfo: async ({ roomId, ...info }) => void (await unwrapOrThrow('updateRoomInfo', engine.updateRoomInfo({ roomId, info }))),
    changeRoomOwner: async (change) => void (await unwrapOrThrow('changeRoomOwner', engine.changeRoomOwner(change))),
    destroyRoom: async (room) => (await unwrapOrThrow('destroyRoom', engine.destroyRoom(room))).statistics,
    getRoomInfo: async (room) => (await unwrapOrThrow('getRoomInfo', engine.getRoomInfo(room))).room,
    getRoomList: async ({ next = '', count = 20 } = {}) => {
      const page = await unwrapOrThrow('getRoomList', engine.getRoomList({ next, count }))
      return { rooms: page.rooms, next: page.next }
    },
    close: engine.close,
  }
}
