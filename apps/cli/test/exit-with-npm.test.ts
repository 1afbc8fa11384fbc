import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'

const moduleUrl = new URL('../src/serve/exit-with-npm.ts', import.meta.url).href
/** The fake service exits after a minute, so that a failing test leaves no process behind. */
const service = `
  const { exitWhenNpmExits } = await import(${JSON.stringify(moduleUrl)})
  process.on('SIGTERM', () => process.stdout.write('stopped', () => process.exit()))
  exitWhenNpmExits()
  console.log('started')
  setTimeout(() => undefined, 60_000)`
const npmScript = `
  process.title = 'npm start'
  require('node:child_process').spawn(process.execPath, ['--input-type=module', '--eval', ${JSON.stringify(service)}], { stdio: 'inherit' })`

it('stops the service if npm exits without forwarding a signal', async () => {
  const npmProcess = spawn(process.execPath, ['--eval', npmScript], {
    env: { npm_lifecycle_event: 'start' },
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  await once(npmProcess.stdout, 'readable')
  npmProcess.kill('SIGKILL')
  expect(await text(npmProcess.stdout)).toBe('started\nstopped')
})
