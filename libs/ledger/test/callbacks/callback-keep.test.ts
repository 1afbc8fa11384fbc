import { describe, expect, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createTestReceiver } from './receiver.js'

const names = ['Live.CallbackAfterMemberStateChanged', 'Live.CallbackMemberStateChanged']

describe('LIVE_CALLBACK_KEEP', () => {
  it.each(names.flatMap((setting) => names.map((bodyCommand) => [setting, bodyCommand] as const)))(
    'stores a repeated callback only once, under its canonical command name (setting: %s, callback: %s)',
    async (setting, bodyCommand) => {
      const store = createMemoryStore()
      const { receive } = createTestReceiver(store, { keep: [setting] })
      const body = JSON.stringify({ CallbackCommand: bodyCommand, RoomId: 'r', EventType: 'Online', EventCause: 'Enter', EventTime: 1 })
      for (let i = 0; i < 2; i += 1) {
        expect(await receive({ command: bodyCommand, body, receivedFrom: '127.0.0.1' })).toEqual({ kind: 'kept' })
      }
      const streams = []
      for await (const { stream } of store.readAll({ prefixes: ['callbackKept-'] })) {
        streams.push(stream)
      }
      expect(streams).toEqual(['callbackKept-Live.CallbackAfterMemberStateChanged'])
    },
  )

  const recordingNames = ['Live.CallbackAfterCloudRecordingChanged', 'Follow.CallbackAfterCloudRecordingChanged']
  it.each(recordingNames.flatMap((setting) => recordingNames.map((bodyCommand) => [setting, bodyCommand] as const)))(
    'deduplicates a callback even if the URL uses an alias of its command name (setting: %s, callback: %s)',
    async (setting, bodyCommand) => {
      const store = createMemoryStore()
      const { receive } = createTestReceiver(store, { keep: [setting] })
      const body = JSON.stringify({ CallbackCommand: bodyCommand, EventGroupId: 3 })
      for (const command of recordingNames) {
        expect(await receive({ command, body, receivedFrom: '127.0.0.1' })).toEqual({ kind: 'kept' })
      }
      const events = await Array.fromAsync(store.readAll({ prefixes: ['callback'] }))
      expect(events.map(({ stream }) => stream)).toEqual(['callbackKept-Live.CallbackAfterCloudRecordingChanged'])
    },
  )

  // The vendor added recording callbacks in March 2026 (https://www.tencentcloud.com/document/product/647/64413), and is likely to add
  // others.
  it.each(['Live.CallbackAfterCloudRecordingChanged', 'Live.CallbackAfterWhatIsYetToCome', 'Call.CallbackAfterRecordChanged'])(
    'stores callbacks for the kept command %s, but quarantines a command with a similar name',
    async (command) => {
      const store = createMemoryStore()
      const { receive } = createTestReceiver(store, { keep: [command] })
      const send = (commandName: string) =>
        receive({
          command: commandName,
          body: JSON.stringify({ CallbackCommand: commandName, EventGroupId: 3 }),
          receivedFrom: '127.0.0.1',
        })
      expect(await send(command)).toEqual({ kind: 'kept' })
      expect(await send(`${command}2`)).toMatchObject({ kind: 'quarantined' })
      const streams = []
      for await (const { stream } of store.readAll({ prefixes: ['callback'] })) {
        streams.push(stream)
      }
      expect(streams).toEqual([`callbackKept-${command}`, `callbackQuarantine-${command}2`])
    },
  )
})
