import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { appendOk, collect, numberedEvent, getEventNumbers, expectWithin } from '../store-fixture.js'
import { useEsdbDoubles } from './support.js'

const { store: openStore } = useEsdbDoubles()
const inTests = (path: string) => fileURLToPath(new URL(`../../../../test/${path}`, import.meta.url))

it('runs the fake EventStoreDB server in its own process, serves two stores, and exits on SIGTERM', async () => {
  const run = ['--conditions=source', '--experimental-transform-types', '--import', inTests('support/run-typescript.mjs')]
  const child = spawn(process.execPath, [...run, inTests('double/main.ts')], { stdio: ['ignore', 'pipe', 'inherit'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  const [line] = (await expectWithin('its address', once(child.stdout.setEncoding('utf8'), 'data'))) as [string]
  const server = { url: line.trim() }
  const [one, other] = [await openStore(server), await openStore(server)]
  await appendOk(one, 'room-1', [numberedEvent(1)], 'noStream')
  await appendOk(other, 'room-1', [numberedEvent(2)], 0)
  expect(getEventNumbers(await collect(one.readStream('room-1')))).toEqual([1, 2])
  child.kill('SIGTERM')
  expect(await expectWithin('its end', once(child, 'close'))).toEqual([0, null])
})
