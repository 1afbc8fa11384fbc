import type { Seat, Statistics } from '#room'
import type { CallbackConfig, CallbackConfigPart, CallbackConfigReading } from '../callback-config.js'
import { readSeatList } from '../callbacks/on-air-callbacks.js'
import {
  type NewRoomInfo,
  readVendorRoom,
  readStatistics,
  type UpdatableRoomInfo,
  toVendorRoomUpdate,
  toVendorNewRoomInfo,
  type VendorRoom,
} from '../room-info.js'
import { FieldReader } from '../translate/field-reader.js'
import { configCommands, getSeatListCommand, restCommands } from '../wire/commands.js'
import { vendorErrorCodes } from '../wire/error-codes.js'
import type { RawVendorResult, VendorFailure, VendorResult } from './vendor-response.js'
import { type VendorCaller, createVendorCaller, type LiveEngineSettings } from './call.js'
import type { CallPermit } from './rate-limiter.js'

/**
 * A client for the vendor's REST API. Vendor and network failures are returned as values, never thrown. A write with an unknown
 * outcome is never retried.
 */
export interface LiveEngineClient extends Readonly<ReturnType<typeof createCalls>> {
  /** Returns a client for background work. It shares this client's connections and limits, but its room reads have a lower priority. */
  readonly inBackground: () => LiveEngineClient
}

/**
 * Creates a client for the vendor's REST API.
 * @throws TypeError if `baseUrl` is not a URL
 */
export const createLiveEngine = (settings: LiveEngineSettings): LiveEngineClient => {
  const caller = createVendorCaller(settings)
  const inBackground = (): LiveEngineClient => ({ ...createCalls(caller, true), inBackground })
  return { ...createCalls(caller, false), inBackground }
}

/**
 * The client methods that change a room. Each method reserves a rate limiter slot, unless the caller passes one as `permit`. If no slot is
 * available, the call is not sent and returns the outcome `held`.
 */
export type WriteCommand = 'createRoom' | 'updateRoomInfo' | 'changeRoomOwner' | 'destroyRoom'

/** The result of a write. Only `destroyRoom` returns `statistics`, and older API versions omit them. */
export type VendorCallResult = VendorResult<{ readonly statistics?: Statistics }>

const createCalls = ({ call, reserveCall, ...callerMethods }: VendorCaller, background: boolean) => {
  const write = async (command: string, body: object, permit?: CallPermit): Promise<VendorCallResult> => {
    const result = await call(command, body, { isRead: false, permit })
    if (result.outcome !== 'ok') {
      return result
    }
    const statistics = readStatistics(result.response.object('Statistic'))
    return { outcome: 'ok', vendor: result.vendor, ...(statistics && { statistics }) }
  }
  /** Reads callback settings, and treats the vendor's "not configured" error as an empty response. */
  const readConfig = async (command: string, notConfiguredCode: number): Promise<RawVendorResult> => {
    const result = await call(command, {}, { isRead: true })
    if (result.outcome !== 'refused' || result.vendor.errorCode !== notConfiguredCode) {
      return result
    }
    return { outcome: 'ok', vendor: result.vendor, response: new FieldReader(undefined) }
  }
  const readCallbackConfig = async () => {
    const [callback, signing] = await Promise.all([
      readConfig(configCommands.getCallback, vendorErrorCodes.noCallbackConfig),
      readConfig(configCommands.getCallbackToken, vendorErrorCodes.noCallbackToken),
    ])
    const [callbackFields, signingFields] = [callback, signing].map((result) => (result.outcome === 'ok' ? result.response : undefined))
    const url = callbackFields?.text('Url') || undefined
    const commands = callbackFields?.requiredStrings('CallbackCommandList')
    const isSigned = signingFields?.flag('IsTokenEnable')
    const token = isSigned ? signingFields?.text('Token') : undefined
    const isUnreadable = {
      url: !callbackFields,
      commands: !callbackFields || (url !== undefined && !commands),
      token: !signingFields || (isSigned === true && !token),
    } satisfies Record<CallbackConfigPart, boolean>
    const unreadable = (['url', 'commands', 'token'] as const).filter((part) => isUnreadable[part])
    return { callback, signing, config: { url, commands: commands ?? [], token }, unreadable }
  }
  return {
    ...callerMethods,
    /**
     * Reserves a rate limiter slot (a permit) for one write, so that the caller knows in advance whether the write can be sent. A write
     * with a permit is sent after at most 2 s in the queue, even if the circuit breaker opens in the meantime. The caller must release an
     * unused permit.
     */
    reserveCall: (command: WriteCommand) => reserveCall(restCommands[command]),
    createRoom: (
      { roomId, seatTemplate, owner, info }: { roomId: string; seatTemplate: string; owner?: string; info: NewRoomInfo },
      permit?: CallPermit,
    ) => {
      const identity = { RoomId: roomId, RoomType: 'Live', SeatTemplate: seatTemplate, Owner_Account: owner }
      return write(restCommands.createRoom, { RoomInfo: { ...toVendorNewRoomInfo(info, seatTemplate), ...identity } }, permit)
    },
    updateRoomInfo: ({ roomId, info }: { roomId: string; info: UpdatableRoomInfo }, permit?: CallPermit) =>
      write(restCommands.updateRoomInfo, { RoomInfo: { RoomId: roomId, ...toVendorRoomUpdate(info) } }, permit),
    changeRoomOwner: ({ roomId, newOwner }: { roomId: string; newOwner: string }, permit?: CallPermit) =>
      write(restCommands.changeRoomOwner, { RoomId: roomId, NewOwner_Account: newOwner }, permit),
    destroyRoom: ({ roomId }: { roomId: string }, permit?: CallPermit) => write(restCommands.destroyRoom, { RoomId: roomId }, permit),
    getRoomInfo: async ({ roomId }: { roomId: string }): Promise<VendorResult<{ readonly room: VendorRoom }>> => {
      const result = await call(restCommands.getRoomInfo, { RoomId: roomId }, { isRead: true, background })
      if (result.outcome !== 'ok') {
        return result
      }
      const { vendor, response } = result
      const info = response.object('RoomInfo')
      const room = readVendorRoom(info, roomId)
      // Treat the response as unreadable if it has no room or describes a different room.
      if (!info.present || room?.roomId !== roomId) {
        return { outcome: 'unknown', cause: 'unreadable-answer', vendor }
      }
      return { outcome: 'ok', vendor, room }
    },
    /** Returns all seats of a room, including the free ones. */
    getSeatList: async ({ roomId }: { roomId: string }): Promise<VendorResult<{ readonly seats: readonly Seat[] }>> => {
      const result = await call(getSeatListCommand, { RoomId: roomId }, { isRead: true, background })
      if (result.outcome !== 'ok') {
        return result
      }
      const { vendor, response } = result
      const seats = readSeatList(response)
      return seats && response.problems.size === 0
        ? { outcome: 'ok', vendor, seats }
        : { outcome: 'unknown', cause: 'unreadable-answer', vendor }
    },
    /**
     * Lists public rooms.
     * @param page.next The cursor from the previous page, or an empty string for the first page. The last page returns an empty cursor.
     * @param page.count The page size, at most 20 (see https://www.tencentcloud.com/document/product/1071/76888).
     */
    getRoomList: async (page: { next: string; count: number }): Promise<VendorResult<{ rooms: readonly VendorRoom[]; next: string }>> => {
      const result = await call(restCommands.getRoomList, { Next: page.next, Count: page.count }, { isRead: true, background })
      if (result.outcome !== 'ok') {
        return result
      }
      const rooms = result.response.objects('RoomList')?.flatMap((room) => readVendorRoom(room) ?? []) ?? []
      return { outcome: 'ok', vendor: result.vendor, rooms, next: result.response.account('Next') ?? '' }
    },
    /** Fails unless both of the vendor's APIs respond. */
    getCallbackConfig: async (): Promise<VendorResult<{ readonly config: CallbackConfig }>> => {
      const { callback, signing, config } = await readCallbackConfig()
      if (callback.outcome !== 'ok') {
        return callback
      }
      return signing.outcome === 'ok' ? { outcome: 'ok', vendor: callback.vendor, config } : signing
    },
    /** Returns the parts of the configuration that can be read, and the first call that failed. */
    inspectCallbackConfig: async (): Promise<CallbackConfigReading & { readonly failure: VendorFailure | undefined }> => {
      const { callback, signing, config, unreadable } = await readCallbackConfig()
      return { ...config, unreadable, failure: [callback, signing].find((result) => result.outcome !== 'ok') }
    },
    /**
     * Sets the callback URL and the enabled callback types.
     * @param isFirst True if no callback URL is configured yet. The vendor has a separate command for the initial setup.
     */
    setCallback: ({ url, commands }: { url: string; commands: readonly string[] }, isFirst: boolean) =>
      write(isFirst ? configCommands.setCallback : configCommands.updateCallback, { Url: url, CallbackCommandList: commands }),
    /** Replaces the callback signing token immediately and enables signing. Passing undefined disables signing. */
    setCallbackToken: (token: string | undefined) =>
      write(configCommands.setCallbackToken, { Token: token, IsTokenEnable: token !== undefined }),
  }
}
