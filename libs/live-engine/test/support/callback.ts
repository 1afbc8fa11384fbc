import { createCallbackReader, type CallbackFact, type ParsedCallback, type RawCallback } from '#live-engine'
import { isPlausibleTime } from '#room'

export const receivedAt = '2026-03-26T17:29:16.000Z'
export const adminAccount = 'administrator'

/** What the address of a callback says, and whom it reaches. */
export type CallbackOverrides = Partial<RawCallback> & { readonly sdkAppId?: number }

/** A callback as it comes off the wire: its text, and what the address says. */
const readSent = (sent: string | object, address: CallbackOverrides = {}): ParsedCallback => {
  const body = typeof sent === 'string' ? sent : JSON.stringify(sent)
  const { CallbackCommand: said } = JSON.parse(body.replace(/^\uFEFF/, '')) as { CallbackCommand?: unknown }
  const command = typeof said === 'string' ? said : undefined
  const { receivedAt: now = receivedAt, sdkAppId = 1400000000, ...rest } = address
  const read = createCallbackReader({ sdkAppId, adminAccount, isPlausible: isPlausibleTime })
  return read({ command, body, receivedFrom: '192.0.2.1', ...rest }, new Date(now).toISOString())
}

/** What a callback is, without what is kept of it. */
export const translate = (body: string | object, address?: CallbackOverrides): Omit<ParsedCallback, 'callback'> => {
  const { callback: _, ...meaning } = { callback: undefined, ...readSent(body, address) }
  return meaning
}

export const translateToFact = (
  body: string | object,
  address?: CallbackOverrides,
): CallbackFact & { readonly kind: 'fact'; readonly roomId: string } => {
  const read = readSent(body, address)
  if (read.kind !== 'fact') {
    throw new Error(JSON.stringify(read))
  }
  return { kind: 'fact', ...read.fact, roomId: read.fact.fact.data.roomId }
}
