import type { Statistics } from '#room'
import type { CallbackConfig } from '../callback-config.js'
import {
  type NewRoomInfo,
  readVendorRoom,
  readStatistics,
  type SettableInfo,
  toVendorInfo,
  toVendorNewRoomInfo,
  type VendorRoom,
} from '../room-info.js'
import { FieldReader } from '../translate/field-reader.js'
import { configCommands, restCommands } from '../wire/commands.js'
import { vendorErrorCodes } from '../wire/error-codes.js'
import type { RawVendorResult, VendorResult } from './vendor-response.js'
import { type VendorCaller, createVendorCaller, type LiveEngineSettings } from './call.js'
import type { CallPermit } from './rate-limiter.js'

/**
 * The vendor's REST API. No call throws for the vendor's sake: whatever comes back, or does not, is a value. Writes
 * whose outcome is not known are not repeated.
 */
export interface LiveEngine extends Readonly<ReturnType<typeof createCalls>> {
  /** The same vendor, limits and all, for work in the background: its reads of rooms let the others go first. */
  readonly inBackground: () => LiveEngine
}

/** Opens a client of the vendor's REST API. @throws TypeError when `baseUrl` is no URL. */
export const createLiveEngine = (settings: LiveEngineSettings): LiveEngine => {
  const caller = createVendorCaller(settings)
  const inBackground = (): LiveEngine => ({ ...createCalls(caller, true), inBackground })
  return { ...createCalls(caller, false), inBackground }
}

/** The calls that change a room. They take a permit; without one they ask for their own, and may end as `held`. */
export type WriteCommand = 'createRoom' | 'updateRoomInfo' | 'changeRoomOwner' | 'destroyRoom'

/** The answer to a write; `statistics` only ever after a destroy, and not in older editions. */
export type VendorCallResult = VendorResult<{ readonly statistics?: Statistics }>

const createCalls = ({ call, admit, ...others }: VendorCaller, background: boolean) => {
  const write = async (command: string, body: object, permit?: CallPermit): Promise<VendorCallResult> => {
    const result = await call(command, body, { isRead: false, permit })
    if (result.outcome !== 'ok') {
      return result
    }
    const statistics = readStatistics(result.response.object('Statistic'))
    return { outcome: 'ok', vendor: result.vendor, ...(statistics && { statistics }) }
  }
  /** "Nothing is configured" is an answer too. */
  const readConfig = async (command: string, none: number): Promise<RawVendorResult> => {
    const answer = await call(command, {}, { isRead: true })
    if (answer.outcome !== 'refused' || answer.vendor.errorCode !== none) {
      return answer
    }
    return { outcome: 'ok', vendor: answer.vendor, response: new FieldReader(undefined) }
  }
  return {
    ...others,
    /**
     * Asks for a place for one write, before anything is promised to anybody. With the permit that write is made, after a wait
     * of at most 2 s for its turn, even if the vendor is found to be away meanwhile. A permit that is not used is released.
     */
    admit: (command: WriteCommand) => admit(restCommands[command]),
    createRoom: (
      { roomId, seatTemplate, owner, info }: { roomId: string; seatTemplate: string; owner?: string; info: NewRoomInfo },
      permit?: CallPermit,
    ) => {
      const identity = { RoomId: roomId, RoomType: 'Live', SeatTemplate: seatTemplate, Owner_Account: owner }
      return write(restCommands.createRoom, { RoomInfo: { ...toVendorNewRoomInfo(info), ...identity } }, permit)
    },
    updateRoomInfo: ({ roomId, info }: { roomId: string; info: SettableInfo }, permit?: CallPermit) =>
      write(restCommands.updateRoomInfo, { RoomInfo: { RoomId: roomId, ...toVendorInfo(info) } }, permit),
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
      // The answer about another room, or about none, is no answer.
      if (!info.present || room?.roomId !== roomId) {
        return { outcome: 'unknown', cause: 'unreadable-answer', vendor }
      }
      return { outcome: 'ok', vendor, room }
    },
    /** Public rooms only. @param page.next empty for the first page, as after the last @param page.count at most 20 (tc 1071/76888) */
    getRoomList: async (page: { next: string; count: number }): Promise<VendorResult<{ rooms: readonly VendorRoom[]; next: string }>> => {
      const result = await call(restCommands.getRoomList, { Next: page.next, Count: page.count }, { isRead: true, background })
      if (result.outcome !== 'ok') {
        return result
      }
      const rooms = result.response.objects('RoomList')?.flatMap((room) => readVendorRoom(room) ?? []) ?? []
      return { outcome: 'ok', vendor: result.vendor, rooms, next: result.response.account('Next') ?? '' }
    },
    getCallbackConfig: async (): Promise<VendorResult<{ readonly config: CallbackConfig }>> => {
      const [callback, signing] = await Promise.all([
        readConfig(configCommands.getCallback, vendorErrorCodes.noCallbackConfig),
        readConfig(configCommands.getCallbackToken, vendorErrorCodes.noCallbackToken),
      ])
      if (callback.outcome !== 'ok') {
        return callback
      }
      if (signing.outcome !== 'ok') {
        return signing
      }
      const { vendor, response } = callback
      const config: CallbackConfig = {
        url: response.text('Url') || undefined,
        commands: response.requiredStrings('CallbackCommandList') ?? [],
        token: signing.response.flag('IsTokenEnable') ? signing.response.text('Token') : undefined,
      }
      return { outcome: 'ok', vendor, config }
    },
    /** @param isFirst nothing is configured yet: the vendor has a command of its own for that */
    setCallback: ({ url, commands }: { url: string; commands: readonly string[] }, isFirst: boolean) =>
      write(isFirst ? configCommands.setCallback : configCommands.updateCallback, { Url: url, CallbackCommandList: commands }),
    /** Replaces the token at once, and switches signing on; without a token, off. */
    setCallbackToken: (token: string | undefined) =>
      write(configCommands.setCallbackToken, { Token: token, IsTokenEnable: token !== undefined }),
  }
}
