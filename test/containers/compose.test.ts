import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { appendFileSync, chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFailed, onTestFinished } from 'vitest'
import { readCodeBlock, startExternalProgram } from '../support/programs/documented-programs.js'
import { findFreePort } from '../support/runner/free-port.js'

const root = process.cwd()

/** Copies the tracked files as a clone with a strict umask would, and returns a shell in that copy with its own project, image, and ports. */
const checkOut = async (compose: string) => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-containers-'))
  const [checkout, backups] = [join(directory, 'checkout'), join(directory, 'backups')]
  mkdirSync(checkout)
  mkdirSync(backups)
  chmodSync(backups, 0o777)
  execFileSync('sh', ['-ec', 'git ls-files -z | tar -c --null -T - | tar -x --no-same-owner -C "$0"; chmod -R o= "$0"', checkout], {
    cwd: root,
  })
  const env: Record<string, string> = { COMPOSE_PROJECT_NAME: `room-ledger-test-${randomBytes(4).toString('hex')}` }
  // An installation on the same engine would otherwise start the test's build.
  const image = env['COMPOSE_PROJECT_NAME']
  for (const name of ['docker-compose.yml', 'docker-compose.production.yml']) {
    const path = join(checkout, name)
    writeFileSync(path, readFileSync(path, 'utf8').replace(/image: room-ledger:\S+/, `image: ${image}`))
  }
  for (const name of ['SERVICE_PORT', 'SANDBOX_PORT', 'EVENTSTORE_PORT']) {
    env[name] = String(await findFreePort())
  }
  const dockerSettings = Object.fromEntries(Object.entries(process.env).filter(([name]) => name.startsWith('DOCKER_')))
  const url = `http://127.0.0.1:${env['SERVICE_PORT']}`

  /** Runs commands from the manual, with the test's URL and directory. */
  const tryRun = async (commands: string) => {
    const script = commands
      .replaceAll(/(?<=curl .*)http:\/\/127\.0\.0\.1:3000/g, url)
      .replaceAll('/var/backups/room-ledger', backups)
      .replaceAll('room-ledger-inbox', `${env['COMPOSE_PROJECT_NAME']}-inbox`)
      .replaceAll('npx room-ledger', `node ${join(root, 'bin/room-ledger.js')}`)
    const shell = startExternalProgram('sh', ['-euc', script], { cwd: checkout, env: { ...dockerSettings, ...env } })
    const [code] = (await shell.ended) as [number]
    return { code, output: shell.output() }
  }
  const run = async (commands: string): Promise<string> => {
    const { code, output } = await tryRun(commands)
    expect(code, `${commands}\n${output}`).toBe(0)
    return output
  }

  let logs = ''
  onTestFailed(() => console.error(logs))
  onTestFinished(async () => {
    logs = (await tryRun(`${compose} logs --tail 40`)).output
    await tryRun('docker rm --force room-ledger-inbox')
    // The backups belong to the container's user.
    await tryRun(
      `${compose} run --rm --no-deps -v /var/backups/room-ledger:/backups --entrypoint find service /backups -mindepth 1 -delete`,
    )
    await tryRun(`${compose} down --volumes --remove-orphans`)
    await tryRun(`docker image rm ${image}`)
    rmSync(directory, { recursive: true, force: true })
  })
  return { checkout, url, run, tryRun, findBackup: () => `/backups/${readdirSync(backups).find((name) => /^\d/.test(name))}` }
}

const createApi = (url: string, key: string) => async (path: string, body?: object) => {
  const headers = { Authorization: `Bearer ${key}`, 'Content-Type': 'application/json', Prefer: 'wait=10' }
  const response = await fetch(`${url}${path}`, { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) })
  return { status: response.status, body: await response.json() }
}

it("runs the README's demo on EventStoreDB, and continues with a restored ledger", async () => {
  const { checkout, url, run, tryRun, findBackup } = await checkOut('docker compose')
  const api = createApi(url, 'trying-only-never-in-production')
  const readOwners = async () => (await api('/v1/rooms/karaoke-night/owners')).body.items?.map(({ to }) => to)

  await run(await readCodeBlock('README.md', 'docker compose up'))

  expect((await api('/v1/rooms/maya-live')).status).toBe(200)
  expect(await (await fetch(url)).text()).toContain('<title>Room Ledger')
  await run([await readCodeBlock('README.md', '"newOwner"'), await readCodeBlock('README.md', '/owners')].join('\n'))
  await expect.poll(readOwners).toEqual(['ben', 'carla', 'dora'])

  await run(await readCodeBlock('docs/how-to/try-eventstoredb.md', 'service backup'))
  const runInContainer = 'docker compose run --rm -v /var/backups/room-ledger:/backups service'
  await run(`docker compose stop service; ${runInContainer} restore ${findBackup()} --to-prefix restored1 --reason Drill`)
  expect(await tryRun(`${runInContainer} backup /backups --keep 1`)).toMatchObject({
    code: 78,
    output: expect.stringContaining('restored1'),
  })
  appendFileSync(join(checkout, '.env'), 'EVENT_STORE_PREFIX=restored1\n')
  await run('docker compose down && docker compose up --wait')

  expect((await api('/v1/audit/restores')).body.items).toMatchObject([{ reason: 'Drill' }])
  await expect.poll(readOwners).toEqual(['ben', 'carla', 'dora'])
})

it("runs production's init, doctor, backup, and restore, and stops commands on the host", async () => {
  const compose = 'docker compose -f docker-compose.production.yml'
  const { checkout, url, run, tryRun, findBackup } = await checkOut(compose)
  const createRoom = (roomId: string) => api('/v1/rooms', { roomId, owner: 'anna', seatTemplate: 'Karaoke', reason: 'Test' })
  // A sandbox inside the service's container stands in for the vendor.
  const flags = '--url http://127.0.0.1:3000 --vendor http://127.0.0.1:3001 --app-id 1600012345 --admin-account ledger'
  const initOutput = await run(`LIVE_SECRET_KEY=${randomBytes(32).toString('hex')} npx room-ledger init --compose ${flags}`)
  const api = createApi(url, /^[\da-f]{64}$/m.exec(initOutput)![0])
  await run(`${compose} up --build --wait && ${compose} exec --detach --env SANDBOX_PORT=3001 service room-ledger sandbox`)
  const connect = `${compose} exec service room-ledger connect --url http://127.0.0.1:3000 --yes --wait 0`
  await expect.poll(() => tryRun(connect), { timeout: 300_000 }).toEqual({ code: 0, output: expect.any(String) })
  await createRoom('kept')
  await expect.poll(async () => (await api('/v1/rooms/kept')).status).toBe(200)
  await run(await readCodeBlock('docs/how-to/back-up-and-restore.md', 'service backup'))

  const onHost = await tryRun('npx room-ledger doctor')
  expect([onHost.code, existsSync(join(checkout, 'data'))]).toEqual([1, false])
  const findings = await run(/^ +(docker compose .*)$/m.exec(onHost.output)![1]!)
  expect(findings).toMatch(/^ok +store .* is in use by the service/m)
  expect(findings).toContain('AUDIT_CHECKPOINT_SINK is a Docker volume beside the ledger')

  expect((await api('/v1/legal-holds', { roomId: 'kept', reason: 'Dispute' })).status).toBe(201)
  const restore = await readCodeBlock('docs/how-to/restore-a-ledger.md', 'service restore')
  await run(restore.replace(/\/backups\/\d\S+/, findBackup()))

  await expect.poll(async () => (await api('/v1/rooms/kept')).status).toBe(200)
  expect((await api('/v1/audit/restores')).body.items).toMatchObject([{ reason: 'Volume lost' }])
  expect((await api('/v1/legal-holds')).body.items).toMatchObject([{ roomId: 'kept' }])
})
