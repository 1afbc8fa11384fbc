import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { tryListening } from '#platform/settings'

it.runIf(process.platform !== 'win32')('given a free address, when it was tried, then it is free again', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-listen-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const address = { path: join(folder, 'socket') }
  expect([await tryListening(address), await tryListening(address)]).toEqual([undefined, undefined])
})
