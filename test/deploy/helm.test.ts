import { execFile, execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { createLedgerClient } from '#client'
import { createSandbox } from '../../apps/sandbox/src/index.js'
import packageJson from '../../package.json' with { type: 'json' }
import { startDouble, type Double } from '../double/index.js'
import { readCodeBlock, writeNpx } from '../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { programBuildDirectory, runProgram, waitForUrl } from '../support/programs/program.js'
import { closedAddress } from '../support/faults/unreachable.js'
import { chartDirectory, renderChart } from './support/chart.js'
import { root } from './support/compose-model.js'

const guide = 'docs/how-to/run-on-kubernetes.md'
const documentedValues = await readCodeBlock(guide, '# ledger-values.yaml')
const [, imageVariables] = /^ENV (.*)$/m.exec(await readFile('Dockerfile', 'utf8'))!
const imageEnv = Object.fromEntries(imageVariables!.split(' ').map((assignment) => assignment.split('=')))
const secretKey = crypto.getRandomValues(Buffer.alloc(32)).toString('hex')
const ledgerUser = { password: 'ledger-password', groups: ['$admins'] }

const getContainer = (resources) => resources.StatefulSet.spec.template.spec.containers[0]
const getEnv = (container): Record<string, string> => Object.fromEntries(container.env.map(({ name, value }) => [name, value]))

/** Runs the guide's commands that fill the Secret. Returns the directory with its files, and the API key. */
const createSecretFiles = async (directory: string, eventStore?: Double) => {
  await writeNpx(directory, programBuildDirectory)
  await symlink(join(root, 'deploy'), join(directory, 'deploy'))
  const serverUrl = eventStore && new URL(eventStore.urlAs('ledger', ledgerUser.password))
  const serverEnv = { SERVER: serverUrl?.host, LEDGER_PASSWORD: serverUrl?.password, CA_FILE: serverUrl?.searchParams.get('tlsCAFile') }
  const env = { PATH: `${directory}:${process.env['PATH']}`, VENDOR_SECRET_KEY: secretKey, ...serverEnv }
  const runBlock = async (text: string) => promisify(execFile)('sh', ['-ec', await readCodeBlock(guide, text)], { cwd: directory, env })
  const { stdout } = await runBlock('mkdir -m 700 secrets')
  if (eventStore) {
    await runBlock('make-audit-key.mjs')
  }
  return { secretDirectory: join(directory, 'secrets'), apiKey: stdout }
}

/** Starts the service as the container would, with a directory in place of each volume. */
const startPod = async (container, directory: string, secretDirectory: string) => {
  const env: Record<string, string> = { ...imageEnv, ...getEnv(container) }
  for (const { name, mountPath } of container.volumeMounts.filter((mount) => mount.name !== 'tmp')) {
    const hostPath = name === 'secrets' ? secretDirectory : join(directory, name)
    await mkdir(hostPath, { recursive: true })
    for (const [variable, value] of Object.entries(env)) {
      env[variable] = value.replace(new RegExp(`^(sqlite:)?${mountPath}/`), `$1${hostPath}/`)
    }
    const urlFile = join(hostPath, 'EVENT_STORE_URL')
    if (existsSync(urlFile)) {
      await writeFile(urlFile, (await readFile(urlFile, 'utf8')).replace(`=${mountPath}/`, `=${hostPath}/`))
    }
  }
  const program = runProgram(container.args, { ...env, HOST: '127.0.0.1', PORT: '0' }, directory)
  onTestFinished(async () => {
    program.kill('SIGKILL')
    await program.ended
  })
  return { program, url: await waitForUrl(program) }
}

it('the Helm chart has the same version as the npm package', async () => {
  const chart = parse(await readFile(join(chartDirectory, 'Chart.yaml'), 'utf8'))

  expect(chart).toMatchObject({ version: packageJson.version, appVersion: packageJson.version })
})

withRequiredPrograms(['helm', 'openssl'], 'the Helm chart', () => {
  it.each(['sqlite', 'eventstoredb'])('the Helm chart passes helm lint with %s', (store) => {
    const args = ['lint', '--strict', chartDirectory, '--set', `store=${store},ingress.host=ledger.example.org`]

    expect(execFileSync('helm', args, { encoding: 'utf8' })).toContain('0 chart(s) failed')
  })

  it('the Helm chart runs one replica with a volume for SQLite', () => {
    const resources = renderChart()

    expect(Object.keys(resources).toSorted()).toEqual(['Service', 'StatefulSet'])
    expect(resources.StatefulSet.spec).toMatchObject({ replicas: 1, volumeClaimTemplates: [{ metadata: { name: 'data' } }] })
  })

  it("the Helm chart divides the vendor's rate limit among the replicas, unless LIVE_RATE_LIMIT is set", () => {
    const resources = renderChart('{ store: eventstoredb, replicas: 4 }')

    expect(resources).toMatchObject({ StatefulSet: { spec: { replicas: 4 } }, PodDisruptionBudget: { spec: { maxUnavailable: 1 } } })
    expect(getEnv(getContainer(resources))['LIVE_RATE_LIMIT']).toBe('50')
    expect(getEnv(getContainer(renderChart('env: { LIVE_RATE_LIMIT: 7 }')))['LIVE_RATE_LIMIT']).toBe('7')
  })

  it("the guide's values turn on what init does, and the chart's defaults do not", () => {
    const recommended = {
      LIVE_RECORD_ON_AIR: 'true',
      LIVE_CALLBACK_PROBE: 'true',
      REQUIRE_REASON: 'true',
      LIVE_CALLBACK_PATH_SECRET_FILE: expect.any(String),
    }

    expect(getEnv(getContainer(renderChart(documentedValues)))).toMatchObject(recommended)
    expect(Object.keys(getEnv(getContainer(renderChart()))).filter((name) => name in recommended)).toEqual([])
  })

  it("the Helm chart renders the guide's example for TKE", async () => {
    const { Service, Ingress } = renderChart(await readCodeBlock(guide, 'type: NodePort'))

    expect([renderChart().Service.spec.type, Service.spec.type]).toEqual(['ClusterIP', 'NodePort'])
    expect(await readCodeBlock(guide, 'qcloud_cert_id')).toContain(`generic ${Ingress.spec.tls[0].secretName} `)
  })

  it('the Helm chart renders numbers, including zero, and booleans as strings that the service can parse', () => {
    const env = getEnv(getContainer(renderChart('env: { LIVE_SDK_APP_ID: 1600012345, RECONCILE_RATE: 0, REQUIRE_REASON: false }')))

    expect(env).toMatchObject({ LIVE_SDK_APP_ID: '1600012345', RECONCILE_RATE: '0', REQUIRE_REASON: 'false' })
  })

  it('the Helm chart renders every digit of a numeric image tag', () => {
    expect(getContainer(renderChart('image: { tag: 20261227 }')).image).toBe('room-ledger:20261227')
  })

  it('the Helm chart routes requests to every pod that accepts callbacks, also in inbox-only mode', () => {
    const readinessProbe = { httpGet: { path: '/health/callbacks' } }

    expect(getContainer(renderChart())).toMatchObject({ args: ['serve'], readinessProbe })
    expect(getContainer(renderChart('inboxOnly: true'))).toMatchObject({ args: ['serve', '--inbox-only'], readinessProbe })
  })

  it('the Helm chart keeps the volume mounted in maintenance mode, but does not run the service or its probes', () => {
    const container = getContainer(renderChart('maintenance: true'))

    expect(Object.keys(container).filter((name) => name === 'args' || name.endsWith('Probe'))).toEqual([])
    expect(container.volumeMounts).toEqual(getContainer(renderChart()).volumeMounts)
  })

  it.each([
    ['image: { tag: 1.10 }', /image.tag/],
    ['env: { LIVE_ADMIN_ACCOUNT: 144115216631667826 }', 'LIVE_ADMIN_ACCOUNT'],
    ['persistance: { size: 50Gi }', 'persistance'],
    ['persistence: { size: 50 }', /persistence.size/],
    ["maintenance: 'false'", 'maintenance'],
    ['replicas: two', 'replicas'],
    ['replicas: 2', 'SQLite supports only one replica'],
    ['store: postgres', 'store must be sqlite or eventstoredb'],
    ['env: { LIVE_SECRET_KEY: abc }', 'Remove env.LIVE_SECRET_KEY'],
    ['env: { DATA_DIR: /tmp }', 'Remove env.DATA_DIR'],
  ])('the Helm chart rejects the values %j', (values, message) => {
    expect(() => renderChart(values)).toThrow(message)
  })

  describe.each(['sqlite', 'eventstoredb'])('a Helm release that uses %s', (store) => {
    it("uses the guide's values and secret files to start every replica, passes the probes, and records a room", async () => {
      const directory = await mkdtemp(join(tmpdir(), 'room-ledger-chart-'))
      onTestFinished(() => rm(directory, { recursive: true, force: true }))
      const sandbox = createSandbox({ sdkAppId: 1600012345, secretKey, adminAccounts: ['room-ledger'] })
      await sandbox.listen(0)
      onTestFinished(() => sandbox.close())
      const double = store === 'eventstoredb' ? await startDouble({ tls: true, users: { ledger: ledgerUser } }) : undefined
      onTestFinished(() => double?.close())
      const { secretDirectory, apiKey } = await createSecretFiles(directory, double)
      // The probe must not call the guide's host name.
      const resources = renderChart(
        documentedValues,
        '--set',
        `store=${store},env.LIVE_BASE_URL=${sandbox.url},env.PUBLIC_URL=http://${closedAddress}`,
      )
      const container = getContainer(resources)

      const pods = []
      for (let ordinal = 0; ordinal < resources.StatefulSet.spec.replicas; ordinal++) {
        pods.push(await startPod(container, join(directory, `pod-${ordinal}`), secretDirectory))
      }
      const token = (await readFile(join(secretDirectory, 'LIVE_CALLBACK_TOKEN'), 'utf8')).trim()
      const pathSecret = (await readFile(join(secretDirectory, 'LIVE_CALLBACK_PATH_SECRET'), 'utf8')).trim()
      sandbox.setCallback(`${pods[0].url}/callbacks/live/${pathSecret}`, token)
      const action = { roomId: 'live-42', account: 'anna', action: 'create' }
      await fetch(`${sandbox.url}/_sandbox/act`, { method: 'POST', body: JSON.stringify(action) })

      expect(pods).toHaveLength(store === 'sqlite' ? 1 : 2)
      for (const { url, program } of pods) {
        for (const { httpGet } of [container.startupProbe, container.livenessProbe, container.readinessProbe]) {
          await expect.poll(async () => (await fetch(url + httpGet.path)).status).toBe(200)
        }
        const ledger = createLedgerClient({ url, apiKey })
        await expect.poll(() => ledger.getRoom({ roomId: 'live-42' })).toMatchObject({ owner: 'anna' })
        await expect(ledger.getMetrics()).rejects.toMatchObject({ status: 403 })
        program.kill('SIGTERM')
        expect(await program.ended).toMatchObject({ code: 0 })
      }
    })
  })
})
