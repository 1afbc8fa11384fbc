import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { probeListenAddress } from '#platform/settings'

it.runIf(process.platform !== 'win32')('closes the socket after checking that the address is available', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-listen-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const address = { path: join(directory, 'socket') }
  expect([await probeListenAddress(address), await probeListenAddress(address)]).toEqual([undefined, undefined])
})
