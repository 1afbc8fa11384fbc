import { createLiveEngine, type NewRoomInfo, type SettableInfo, type VendorFailure, type VendorResult, type VendorRoom } from '#live-engine'
import type { Statistics } from '#room'

export interface ClientOptions {
  /** Depends on the region, such as `https://adminapisgp.im.qcloud.com`. */
  readonly baseUrl: string
  readonly sdkAppId: number
  /** An App admin, in whose name the calls are made. */
  readonly adminAccount: string
  /** Signs the UserSig of each call. It is never sent. */
  readonly secretKey: string
  /** For an answer; no retry begins later. Default 5000. */
  readonly timeoutMs?: number
  /** Calls a second of each API. Default 200, which the vendor allows an application. */
  readonly rateLimit?: number
}

/** The vendor's room APIs. Each method throws a `VendorError` if the vendor did not say OK. */
export interface Client {
  readonly createRoom: (
    room: { readonly roomId: string; readonly seatTemplate: string; readonly owner?: string } & NewRoomInfo,
  ) => Promise<void>
  readonly updateRoomInfo: (room: { readonly roomId: string } & SettableInfo) => Promise<void>
  readonly changeRoomOwner: (change: { readonly roomId: string; readonly newOwner: string }) => Promise<void>
  /** @returns the totals of the broadcast, where the vendor says them */
  readonly destroyRoom: (room: { readonly roomId: string }) => Promise<Statistics | undefined>
  readonly getRoomInfo: (room: { readonly roomId: string }) => Promise<VendorRoom>
  /** Public rooms only, at most 20 a page. @param page.next that of the page before. It is empty after the last */
  readonly getRoomList: (page?: {
    readonly next?: string
    readonly count?: number
  }) => Promise<{ readonly rooms: readonly VendorRoom[]; readonly next: string }>
  /** Closes the connections, after the calls in progress. */
  readonly close: () => Promise<void>
}

/** A call that the vendor did not say OK to. */
export class VendorError extends Error {
  override readonly name = 'VendorError'
  /**
   * `refused`: the vendor will not. `throttled`: not now, after some retries. `configuration`: account, key or package are at fault.
   * `held`: the call was not made, since too many wait or the vendor cannot be reached. `unknown`: there is no clear answer, and
   * the call may have been carried out.
   */
  readonly outcome: VendorFailure['outcome']
  /** The vendor's `ErrorCode`. */
  readonly errorCode: number | undefined
  /** The vendor's name for the call, for its support. */
  readonly requestId: string | undefined

  constructor(method: string, failure: VendorFailure) {
    const { outcome, vendor } = failure
    const said = vendor?.errorCode === undefined ? '' : ` (${vendor.errorCode} ${vendor.errorInfo ?? ''})`
    super(`${method}: ${outcome}${'cause' in failure ? `, ${failure.cause}` : ''}${said}`)
    this.outcome = outcome
    this.errorCode = vendor?.errorCode
    this.requestId = vendor?.requestId
  }
}

/**
 * Opens a client of the vendor's room APIs. It signs, keeps to the rate limit, and retries what is safe: reads, and calls that the vendor
 * turned away. A change without a clear answer is not sent twice: ask `getRoomInfo` first.
 * @throws TypeError if `baseUrl` is not a URL
 */
export const createClient = (options: ClientOptions): Client => {
  const engine = createLiveEngine({ timeoutMs: 5000, ...options })
  const orThrow = async <Response extends object>(method: string, call: Promise<VendorResult<Response>>) => {
    const result = await call
    if (result.outcome !== 'ok') {
      throw new VendorError(method, result)
    }
    return result
  }
  return {
    createRoom: async ({ roomId, seatTemplate, owner, ...info }) =>
      void (await orThrow('createRoom', engine.createRoom({ roomId, seatTemplate, ...(owner !== undefined && { owner }), info }))),
    updateRoomInfo: async ({ roomId, ...info }) => void (await orThrow('updateRoomInfo', engine.updateRoomInfo({ roomId, info }))),
    changeRoomOwner: async (change) => void (await orThrow('changeRoomOwner', engine.changeRoomOwner(change))),
    destroyRoom: async (room) => (await orThrow('destroyRoom', engine.destroyRoom(room))).statistics,
    getRoomInfo: async (room) => (await orThrow('getRoomInfo', engine.getRoomInfo(room))).room,
    getRoomList: async ({ next = '', count = 20 } = {}) => {
      const page = await orThrow('getRoomList', engine.getRoomList({ next, count }))
      return { rooms: page.rooms, next: page.next }
    },
    close: engine.close,
  }
}
