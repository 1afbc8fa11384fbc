import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { appendOk, collect, numberedEvent, getEventNumbers, expectWithin } from '../support/store-fixture.js'
import { useEsdbDoubles } from './support.js'

const { openStore } = useEsdbDoubles()
const resolveTestPath = (path: string) => fileURLToPath(new URL(`../../../../test/${path}`, import.meta.url))

it('runs the fake EventStoreDB server in its own process, serves two stores, and exits on SIGTERM', async () => {
  const nodeOptions = ['--conditions=source', '--import', resolveTestPath('support/programs/run-typescript.mjs')]
  const child = spawn(process.execPath, [...nodeOptions, resolveTestPath('double/main.ts')], { stdio: ['ignore', 'pipe', 'inherit'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  const [line] = (await expectWithin('its address', once(child.stdout.setEncoding('utf8'), 'data'))) as [string]
  const server = { url: line.trim() }
  const [firstStore, secondStore] = [await openStore(server), await openStore(server)]
  await appendOk(firstStore, 'room-1', [numberedEvent(1)], 'noStream')
  await appendOk(secondStore, 'room-1', [numberedEvent(2)], 0)
  expect(getEventNumbers(await collect(firstStore.readStream('room-1')))).toEqual([1, 2])
  child.kill('SIGTERM')
  expect(await expectWithin('its end', once(child, 'close'))).toEqual([0, null])
})
