import { execFile } from 'node:child_process'
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { createEventIdReader } from '../support/clients/consumer.js'
import { readCodeBlock, startExternalProgram } from '../support/programs/documented-programs.js'
import { findFreePort } from '../support/runner/free-port.js'
import { testSeed } from '../support/runner/random-cases.js'
import { findProgramPath, withRequiredPrograms } from '../support/runner/required-programs.js'
import { startRestorableWorld } from '../support/steps/restore-steps.js'
import { startTcpProxy } from '../support/faults/tcp-proxy.js'
import { startTwoInstances } from '../support/service/two-instances.js'
import { eventually } from '../support/service/world.js'
import { startBrowser, type TestBrowser } from './browser.js'
import { playStory, storyRoomIds, transfersPerRoom } from './subscriber-story.js'

const run = promisify(execFile)
const readGuideBlock = (guide: string, text: string) => readCodeBlock(`docs/how-to/${guide}.md`, text)

withRequiredPrograms(['chromium', 'python3', 'curl'], "the manual's subscribers", () => {
  describe(`the manual's subscribers, after a story with the seed ${testSeed}`, () => {
    let browser: TestBrowser
    let project: string
    beforeAll(async () => {
      browser = await startBrowser(findProgramPath('chromium')!)
      project = await mkdtemp(join(tmpdir(), 'room-ledger-subscribers-'))
      const clientDirectory = join(project, 'node_modules/room-ledger-client')
      await mkdir(clientDirectory, { recursive: true })
      const { stdout } = await run('npm', ['pack', '--silent', resolve('libs/client')], { cwd: project })
      await run('tar', ['-xzf', stdout.trim(), '--strip-components=1', '-C', clientDirectory], { cwd: project })
      for (const name of ['openapi-fetch', '@eventstore']) {
        await symlink(resolve('node_modules', name), join(project, 'node_modules', name), 'junction')
      }
    })
    afterAll(async () => {
      await browser.close()
      await rm(project, { recursive: true, force: true })
    })

    /** Runs a module in a page that can import the packed client. Returns a function that reads the last line that it logged. */
    const runInBrowser = async (url: string, key: string, script: string) => {
      const page = await browser.open()
      onTestFinished(() => page.close())
      const lines: string[] = []
      page.on('console', (message) => message.type() === 'log' && lines.push(message.text()))
      await page.route('**/node_modules/**', (route) => route.fulfill({ path: join(project, new URL(route.request().url()).pathname) }))
      const imports = {
        'room-ledger-client': '/node_modules/room-ledger-client/dist/libs/client/src/index.js',
        'openapi-fetch': '/node_modules/openapi-fetch/dist/index.mjs',
      }
      await page.addScriptTag({ type: 'importmap', content: JSON.stringify({ imports }) })
      await page.addScriptTag({ type: 'module', content: `const [url, key] = ${JSON.stringify([url, key])}\n${script}` })
      await eventually(() => lines.length)
      return () => lines.at(-1)
    }

    it.each(['SQLite', 'two instances on EventStoreDB'])(
      'agree with the API on %s, and the live ones also after a restore',
      async (store) => {
        const settings = { CORS_ORIGINS: browser.origin, EVENTS_KEY_IN_QUERY: 'allow' }
        const steps = await (store === 'SQLite' ? startRestorableWorld(undefined, settings) : startTwoInstances(settings))
        const { world, rooms, get, second } = steps
        // With two instances, the first receives the callbacks, and the subscribers read the second.
        let subscribedInstance = second ?? world
        const proxy = await startTcpProxy(() => subscribedInstance.url)
        onTestFinished(() => proxy.close())
        const cwd = await mkdtemp(join(project, 'run-'))
        const env = { LEDGER_URL: proxy.url, API_KEY: world.secret }
        const start = async (guide: string, command: string, file: string, extraEnv = {}) => {
          await writeFile(join(cwd, file), await readGuideBlock(guide, `${file}:`))
          const program = startExternalProgram(command, [file], { cwd, env: { ...env, ...extraEnv } })
          onTestFinished(() => program.kill())
          return program
        }
        for (const roomId of storyRoomIds) {
          await rooms.prepare('change-owner', roomId)
        }

        const dashboard = await start('build-a-dashboard', process.execPath, 'dashboard.mjs')
        const widget = await start('build-a-dashboard', process.execPath, 'live-owner.mjs')
        await start('consume-the-feed', 'python3', 'follow_feed.py')
        const port = String(await findFreePort())
        const webhook = await world
          .api('put', '/v1/webhooks/story')
          .send({ url: `http://127.0.0.1:${port}/events`, from: 'start' })
          .expect(201)
        await start('receive-webhooks', process.execPath, 'receive.mjs', { WEBHOOK_SECRET: webhook.body.secret, PORT: port })
        if (second) {
          await start('subscribe-to-eventstoredb', process.execPath, 'follow-store.mjs', {
            ...steps.settings,
            EVENT_STORE_URL: world.store.url,
          })
        }
        const readEventSourceLine = await runInBrowser(proxy.url, world.secret, await readGuideBlock('consume-the-feed', 'new EventSource'))
        const readWatchLine = await runInBrowser(
          proxy.url,
          world.secret,
          `import { createLedgerClient } from 'room-ledger-client'
        const ledger = createLedgerClient({ url, apiKey: key })
        ${await readCodeBlock('docs/reference/client.md', 'ledger.watch(')}`,
        )
        await expect.poll(() => dashboard.output()).toContain('cooking-class now belongs to bob')
        await expect.poll(() => createEventIdReader('events.db')(cwd)).not.toEqual([])
        await steps.backUp()

        const readDashboardOwners = () => {
          const lines = dashboard.output().matchAll(/^(\S+) (?:(?:is owned by|now belongs to) (\S+)|has ended)$/gm)
          return Object.fromEntries([...lines].map(([, roomId, owner]) => [roomId, owner]))
        }
        const expectLiveViewsToAgree = async () => {
          const { items } = await get('/v1/rooms?status=active&sort=roomId&count=true')
          const { total } = await get('/v1/owner-changes?count=true')
          await expect.poll(readDashboardOwners).toEqual(Object.fromEntries(items.map(({ roomId, owner }) => [roomId, owner])))
          await expect.poll(() => widget.output().trim().split('\n').at(-1)).toBe(`The owner is ${items[0].owner}`)
          await expect
            .poll(readEventSourceLine)
            .toBe(`3 live: ${items.map(({ roomId, owner }) => `${roomId} belongs to ${owner}`).join(', ')}`)
          await expect.poll(readWatchLine).toBe(`3 ${total}`)
        }

        await playStory(steps, testSeed)

        await expectLiveViewsToAgree()
        const { events } = await get('/v1/events?after=start&limit=500')
        const toSortedIds = (someEvents) => someEvents.map(({ id }) => id).toSorted()
        for (const database of second ? ['feed.db', 'store.db'] : ['feed.db']) {
          await expect.poll(() => createEventIdReader(database)(cwd).toSorted(), { message: database }).toEqual(toSortedIds(events))
        }
        // The receiver deletes the erased events instead of replacing them.
        const keptEvents = events.filter(({ type, erasureid }) => !erasureid || type === 'room-ledger.SubjectErased')
        await expect.poll(() => createEventIdReader('events.db')(cwd).toSorted()).toEqual(toSortedIds(keptEvents))

        // The dashboard made one more transfer. Taken from the events, both the owner and the count would be wrong.
        const changeCount = transfersPerRoom + 1
        const { owner } = await rooms.getVendorRoom('cooking-class')
        const reports = events.filter(({ type, subject }) => type === 'room-ledger.OwnerChanged' && subject === 'cooking-class')
        expect(reports.at(-1).data.to).not.toBe(owner)
        expect(reports.length).toBeGreaterThan(changeCount)
        const commands = (await readCodeBlock('docs/reference/feed.md', '/v1/owner-changes')).trim().split('\n')
        const outputs = await Promise.all(commands.map((line) => run('sh', ['-c', line], { env: { PATH: process.env['PATH'], ...env } })))
        expect(outputs.map(({ stdout }) => JSON.parse(stdout))).toMatchObject([{ owner }, { total: changeCount }])

        subscribedInstance = world
        await second?.stop()
        await steps.restore()
        expect((await rooms.getRoom('cooking-class')).owner).toBe('bob')
        await expectLiveViewsToAgree()
      },
    )
  })
})
