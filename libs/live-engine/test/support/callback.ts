import { createCallbackReader, type CallbackRoomEvent, type ParsedCallback, type RawCallback } from '#live-engine'
import { isPlausibleTime } from '#room'

export const receivedAt = '2026-03-26T17:29:16.000Z'
export const adminAccount = 'administrator'

/** Overrides a callback's query values, its receipt details, or the receiving application. */
export type CallbackOverrides = Partial<RawCallback> & { readonly sdkAppId?: number }

/** Parses a body as an incoming callback. By default, the query names the same command as the body. */
const parseCallback = (rawBody: string | object, overrides: CallbackOverrides = {}): ParsedCallback => {
  const body = typeof rawBody === 'string' ? rawBody : JSON.stringify(rawBody)
  const { CallbackCommand: bodyCommand } = JSON.parse(body.replace(/^\uFEFF/, '')) as { CallbackCommand?: unknown }
  const command = typeof bodyCommand === 'string' ? bodyCommand : undefined
  const { receivedAt: now = receivedAt, sdkAppId = 1400000000, ...rest } = overrides
  const readCallback = createCallbackReader({ sdkAppId, adminAccount, isPlausible: isPlausibleTime })
  return readCallback({ command, body, receivedFrom: '192.0.2.1', ...rest }, new Date(now).toISOString())
}

/** Parses a callback and returns the result without the stored evidence. */
export const translate = (body: string | object, overrides?: CallbackOverrides): Omit<ParsedCallback, 'callback'> => {
  const { callback: _, ...result } = { callback: undefined, ...parseCallback(body, overrides) }
  return result
}

export const translateToFact = (
  body: string | object,
  overrides?: CallbackOverrides,
): CallbackRoomEvent & { readonly kind: 'fact'; readonly roomId: string } => {
  const parsed = parseCallback(body, overrides)
  if (parsed.kind !== 'fact') {
    throw new Error(JSON.stringify(parsed))
  }
  return { kind: 'fact', ...parsed.fact, roomId: parsed.fact.fact.data.roomId }
}
