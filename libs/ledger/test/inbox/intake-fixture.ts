import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { createCallbackReceiver, createRoomLedger } from '#ledger'
import { CallbackIntake, Inbox } from '#ledger/inbox'
import { createCallbackReader } from '#live-engine'
import { isPlausibleTime } from '#room'
import type { EventStore } from '#store'
import { collectMessages } from '../../../../test/support/service/test-logger.js'

export const giftHook = 'Live.CallbackBeforeSendGift'
export const now = (): string => new Date().toISOString()

export const createDataDir = (): string => {
  const dataDir = mkdtempSync(join(tmpdir(), 'room-ledger-inbox-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true, force: true }))
  return dataDir
}

/** Creates the intake of one process. Callbacks go to the inbox until `start` is called. */
export const openIntake = (dataDir: string, { maxBytes = 64 * 1024 * 1024, sdkAppId = 1 } = {}) => {
  const messages: string[] = []
  const logger = collectMessages(messages)
  const inbox = new Inbox({ dataDir, maxBytes, logger })
  const settings = { adminAccount: 'admin', keep: [giftHook], recordOnAir: true }
  const read = createCallbackReader({ ...settings, sdkAppId, isPlausible: isPlausibleTime })
  const intake = new CallbackIntake({ inbox, read, settings, now, sdkAppId, logger })
  const close = async (): Promise<void> => {
    await intake.stop()
    await inbox.close()
  }
  onTestFinished(close)
  return {
    inbox,
    intake,
    messages,
    close,
    send: (body: { CallbackCommand: string }, details: object = {}) =>
      intake.accept({ command: body.CallbackCommand, body: Buffer.from(JSON.stringify(body)), receivedFrom: '::1', ...details }),
    start: (store: EventStore, overrides: object = {}): void =>
      intake.start(
        createCallbackReceiver({
          store,
          ledger: createRoomLedger(store, { sdkAppId, now }),
          read,
          now,
          sdkAppId,
          recordOnAir: true,
          ...overrides,
        }),
      ),
  }
}
