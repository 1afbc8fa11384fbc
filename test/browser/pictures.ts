import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { findProgramPath } from '../support/runner/required-programs.js'
import { runProgram } from '../support/programs/program.js'
import { startBrowser } from './browser.js'
import { setup as build } from './build-console.js'

// `npm run pictures` regenerates the README's console screenshots, using the service in its default sandbox mode.

const outputDirectory = 'docs/pictures'
const roomId = 'morning-show'

const dataDirectory = await mkdtemp(join(tmpdir(), 'room-ledger-pictures-'))
await build()
const program = runProgram(['serve'], { PORT: '0', DATA_DIR: dataDirectory, RECONCILE_RATE: '0' }, dataDirectory, process.cwd())
const [, url, key] = await program.waitForOutput(/^Open (http.+)\/#key=(.+)$/m)
const [, sandboxUrl] = await program.waitForOutput(/^ +Sandbox +(\S+)/m)

const send = async (method: string, targetUrl: string, body: object): Promise<void> => {
  const headers = { 'Content-Type': 'application/json', Authorization: `Bearer ${key}`, Prefer: 'wait=5' }
  const response = await fetch(targetUrl, { method, headers, body: JSON.stringify(body) })
  if (!response.ok) {
    throw new Error(`${method} ${targetUrl}: ${await response.text()}`)
  }
}
const transferOwner = (account: string, newOwner: string) =>
  send('POST', `${sandboxUrl}/_sandbox/act`, { roomId, account, action: 'transferOwner', newOwner })

// Space out the transfers so that each is visible on the timeline. The callback for the second transfer is dropped.
await pause(4_000)
await transferOwner('ben', 'dora')
const lookupTime = new Date(Date.now() + 1_000).toISOString()
await pause(3_000)
await send('PUT', `${sandboxUrl}/_sandbox/faults`, { drop: 1 })
await transferOwner('dora', 'emil')
await send('PUT', `${sandboxUrl}/_sandbox/faults`, {})
await pause(3_000)
await transferOwner('emil', 'anna')
await pause(4_000)

await mkdir(outputDirectory, { recursive: true })
const browser = await startBrowser(findProgramPath('chromium')!)
const page = await browser.open()
await page.addInitScript(`localStorage.preferences = '{"language":"en","zone":"local"}'`)
await page.goto(`${url}/#key=${key}`)
await page.getByRole('navigation').waitFor()
for (const colorScheme of ['light', 'dark'] as const) {
  await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
  const takeScreenshot = async (name: string, height: number): Promise<void> => {
    await page.setViewportSize({ width: 1360, height })
    await page.locator('.loading').first().waitFor({ state: 'detached' })
    await page.screenshot({ path: `${outputDirectory}/${name}-${colorScheme}.png` })
  }

  await page.goto(`${url}/overview`)
  await page.getByRole('region', { name: 'Top hosts' }).getByRole('listitem').first().waitFor()
  await takeScreenshot('overview', 1040)

  await page.goto(`${url}/rooms/${roomId}`)
  await page.getByRole('region', { name: 'Owner trail' }).getByRole('table').waitFor()
  await takeScreenshot('room', 1000)

  await page.goto(`${url}/broadcasts`)
  await page.getByRole('table', { name: 'By owner' }).waitFor()
  await takeScreenshot('broadcasts', 1040)

  await page.goto(`${url}/audit`)
  await page.getByLabel('Room', { exact: true }).fill(roomId)
  await page.getByLabel('Date and time').fill(lookupTime)
  await page.getByRole('button', { name: 'Find' }).click()
  await page.getByText('The owner of room').first().waitFor()
  await takeScreenshot('audit', 880)
}

await browser.close()
program.kill('SIGTERM')
await program.ended
await rm(dataDirectory, { recursive: true })
