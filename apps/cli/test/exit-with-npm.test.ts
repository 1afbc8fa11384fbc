import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'

const module = new URL('../src/serve/exit-with-npm.ts', import.meta.url).href
/** The fake service exits after a minute, so that a failing test leaves no process behind. */
const service = `
  const { exitWhenNpmExits } = await import(${JSON.stringify(module)})
  process.on('SIGTERM', () => process.stdout.write('stopped', () => process.exit()))
  exitWhenNpmExits(() => process.stdout.write('detached', () => process.exit()))
  console.log('started')
  setTimeout(() => undefined, 60_000)`
const shell = `
  require('node:child_process').spawn(process.execPath, ['--input-type=module', '--eval', ${JSON.stringify(service)}], { stdio: 'inherit' })`
/** Like npm, this forwards SIGTERM to its shell, and exits on SIGHUP without forwarding it. */
const npm = `
  process.title = 'npm start'
  const shell = require('node:child_process').spawn(process.execPath, ['--eval', ${JSON.stringify(shell)}], { stdio: 'inherit' })
  process.on('SIGTERM', () => shell.kill())`

it.each([
  ['stops the service if npm gets SIGTERM and its shell does not forward it', 'SIGTERM', 'stopped'],
  ['keeps the service running if npm gets SIGHUP', 'SIGHUP', 'detached'],
] as const)('%s', async (_, signal, expected) => {
  const starter = spawn(process.execPath, ['--eval', npm], { env: { npm_lifecycle_event: 'start' }, stdio: ['ignore', 'pipe', 'ignore'] })
  await once(starter.stdout, 'readable')
  starter.kill(signal)
  expect(await text(starter.stdout)).toBe(`started\n${expected}`)
})
