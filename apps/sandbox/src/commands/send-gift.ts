import type { SandboxActor } from '../actor.js'
import { supportedCallbackCommands } from '../callback-sender.js'
import { isStringArray, parseJsonObject } from '../read-json.js'
import { withRoom, type SandboxContext } from '../rooms/context.js'
import { VendorApiError } from '../vendor-api-error.js'

const hookCommand = 'Live.CallbackBeforeSendGift'
/** With this switch among the enabled callbacks, a gift passes if its hook gets no response. */
const nonBlockingSwitch = 'Live.CallbackBeforeCallBackNotBlock'
/** The vendor does not document the code of a blocked gift. This is its general code for a denied request. */
const blockedCode = 100006
const maxAmount = 1_000_000

interface Gift {
  readonly to?: string | readonly string[]
  readonly giftId?: string
  readonly count?: number
  /** The value of one gift. */
  readonly coins?: number
}

/** Returns what is wrong with each field of a `sendGift` action. */
export const validateGift = ({ to, giftId = 'gift', count = 1, coins = 1 }: Record<string, unknown>): Record<string, string> => {
  const isAmount = (value: unknown, min: number): boolean => Number.isInteger(value) && Number(value) >= min && Number(value) <= maxAmount
  const receivers = [to ?? 'owner'].flat()
  return {
    ...(!(isStringArray(receivers) && receivers.length > 0 && !receivers.includes('')) && {
      to: 'must be an account, or a list of accounts',
    }),
    ...(typeof giftId !== 'string' && { giftId: 'must be a string' }),
    ...(!isAmount(count, 1) && { count: `must be an integer from 1 to ${maxAmount}` }),
    ...(!isAmount(coins, 0) && { coins: `must be an integer from 0 to ${maxAmount}` }),
  }
}

/** @throws VendorApiError if the hook blocks the gift */
const askForApproval = async ({ target, sender }: SandboxContext, actor: SandboxActor, fields: object): Promise<void> => {
  // A sandbox whose callbacks were never configured through the vendor's API sends all of them.
  const isEnabled = target.commands === supportedCallbackCommands || target.commands.includes(hookCommand)
  if (target.url === undefined || !isEnabled) {
    return
  }
  const response = await sender.ask({ CallbackCommand: hookCommand, Operator_Account: actor.account, ...fields }, actor)
  const code = response?.status === 200 ? parseJsonObject(response.body)?.['ErrorCode'] : undefined
  if (typeof code !== 'number' && !target.commands.includes(nonBlockingSwitch)) {
    throw new VendorApiError(blockedCode, 'the gift was blocked, because its hook got no valid answer in time')
  }
  if (typeof code === 'number' && code !== 0) {
    throw new VendorApiError(code >= 102100 && code <= 102200 ? code : blockedCode, 'the gift was rejected by its hook')
  }
}

/** Sends a gift that `validateGift` has accepted. Each receiver gets `count` gifts. */
export const sendGift = withRoom(async (context, actor, room, body) => {
  const { to, giftId = 'gift', count = 1, coins = 1 } = body as Gift
  const receivers = [to ?? room.owner].flat()
  const time = Math.floor(context.now() / 1000)
  const GiftWater = { From_Account: actor.account, To_Account: receivers, Time: time, GiftId: giftId, Count: count, Coins: coins }
  await askForApproval(context, actor, { RoomId: room.roomId, GiftWater })
  if (room.destroyed) {
    throw new VendorApiError(100004, 'room does not exist or has been dissolved')
  }
  const total = count * receivers.length
  const before = room.gifts ?? { count: 0, coins: 0, senders: [] }
  room.gifts = {
    count: before.count + total,
    coins: before.coins + total * coins,
    senders: [...new Set([...before.senders, actor.account])],
  }
  context.markChanged()
})
