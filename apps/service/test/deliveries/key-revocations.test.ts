import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { openApiKeys } from '#platform'
import { createMemoryStore } from '../../../../libs/store/test/support/memory-store.js'
import { buildKeyEntry } from '../../../../test/support/service/keys-file.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'
import { KeyChangeRecorder } from '../../src/audit/access-log/key-change-recorder.service.js'

const reader = buildKeyEntry('reader', ['events:read'])
const other = buildKeyEntry('other', ['events:read'])

it.each([
  { change: 'changes nothing', versions: [[reader]], pauses: 0 },
  { change: 'adds a key', versions: [[reader, other]], pauses: 0 },
  { change: 'adds a scope', versions: [[{ ...reader, scopes: ['events:read', 'admin'] }]], pauses: 0 },
  { change: 'rotates a secret', versions: [[buildKeyEntry('rotated', ['events:read'], 'reader')]], pauses: 1 },
  {
    change: 'rotates a secret and keeps its webhooks',
    versions: [[{ ...other, id: 'reader', keepsWebhooksOf: reader.sha256 }]],
    pauses: 0,
  },
  { change: 'removes a key', versions: [[other]], pauses: 1 },
  { change: 'removes a scope', versions: [[{ ...reader, scopes: ['admin'] }]], pauses: 1 },
  { change: 'removes a key that was added after startup', versions: [[reader, other], [reader]], pauses: 1 },
])('asks for $pauses pauses of the webhooks if a reload $change', async ({ versions, pauses }) => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'keys.json')
  writeFileSync(file, JSON.stringify([reader]), { mode: 0o600 })
  const apiKeys = openApiKeys(file)
  const record = vi.fn<() => Promise<void>>(async () => undefined)
  const recorder = new KeyChangeRecorder(apiKeys, collectMessages([]), { keyChanges: { record } } as never, createMemoryStore())
  const pauseWebhooks = vi.fn<() => void>()
  await recorder.watch(pauseWebhooks)
  expect(pauseWebhooks).toHaveBeenCalledOnce()
  pauseWebhooks.mockClear()

  for (const keys of versions) {
    writeFileSync(file, JSON.stringify(keys))
    apiKeys.reload()
  }
  await recorder.stop()

  expect(pauseWebhooks).toHaveBeenCalledTimes(pauses)
  expect(record).toHaveBeenCalledTimes(1 + versions.length)
})
