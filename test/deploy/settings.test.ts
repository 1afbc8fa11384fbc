import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { loadSettings } from '#platform'
import { readSandboxSettings } from '../../apps/sandbox/src/settings.js'
import { resolveCompose } from './support/compose.js'
import { root, type ComposeService } from './support/compose-model.js'

const { services } = resolveCompose(['cluster'])
const serviceEntries = Object.entries(services)
const isSandbox = ({ entrypoint }: ComposeService): boolean => entrypoint?.includes('dist/apps/sandbox/src/main.js') ?? false
const sandboxes = serviceEntries.filter(([, service]) => isSandbox(service))
const instances = serviceEntries.filter(([, { built, entrypoint }]) => built && entrypoint === undefined)

/** The environment variables that the image sets. Compose adds to them. */
const imageEnvironment = Object.fromEntries(
  /^ENV (.*)$/m
    .exec(readFileSync(join(root, 'Dockerfile'), 'utf8'))![1]!
    .split(' ')
    .map((pair) => pair.split('=') as [string, string]),
)
/** A variable counts as known if the settings loader contains its name in quotes. */
const settingsDirectory = join(root, 'libs/platform/src/settings')
const loaderText = readdirSync(settingsDirectory)
  .map((file) => readFileSync(join(settingsDirectory, file), 'utf8'))
  .join('\n')
const isKnownVariable = (name: string): boolean => loaderText.includes(`'${name}'`)

it('the single-node setup has one service instance, the cluster has two, and each setup has one sandbox', () => {
  expect(instances.map(([name]) => name).toSorted()).toEqual(['service', 'service-a', 'service-b'])
  expect(sandboxes.map(([name]) => name).toSorted()).toEqual(['cluster-sandbox', 'sandbox'])
})

it('the Docker image sets only environment variables that the service recognizes', () => {
  expect(Object.keys(imageEnvironment).filter((name) => name !== 'NODE_ENV' && !isKnownVariable(name))).toEqual([])
})

describe.each(instances)('%s', (name, { environment, mounts, dependsOn }) => {
  const settings = loadSettings({ ...imageEnvironment, ...environment })
  const findMount = (path: string) => mounts.find(({ target }) => path === target || path.startsWith(`${target}/`))

  it('has a valid configuration with no unknown environment variables', () => {
    expect(settings).toMatchObject({ host: '0.0.0.0', port: 3000, eventStore: { kind: 'eventstoredb' } })
    expect(Object.keys(environment).filter((variable) => !isKnownVariable(variable))).toEqual([])
  })

  it('writes to its own volume and mounts keys read-only', () => {
    expect(findMount(settings.dataDir)).toMatchObject({ type: 'volume', readOnly: false })
    expect(mounts.filter(({ readOnly }) => !readOnly)).toHaveLength(1)
    expect(findMount(settings.audit.signingKeyFile)).toMatchObject({ type: 'volume', readOnly: true })
    expect(findMount(settings.apiKeysFile!)).toMatchObject({ type: 'file' })
  })

  it('waits for its EventStoreDB nodes to be healthy and mounts their CA certificate when it uses TLS', () => {
    const url = environment['EVENT_STORE_URL']!
    const hosts = /^esdb:\/\/(?:[^@]*@)?([^?]*)/.exec(url)![1]!.split(',')
    for (const host of hosts) {
      expect(dependsOn).toHaveProperty(host.replace(/:2113$/, ''), 'service_healthy')
    }
    const caFile = new URLSearchParams(url.split('?')[1]).get('tlsCAFile')
    const usesTls = hosts.length > 1
    expect(url.includes('tls=true')).toBe(usesTls)
    expect(caFile === null ? undefined : findMount(caFile)?.source).toBe(usesTls ? 'trusted' : undefined)
  })

  it("uses the same credentials as its sandbox, and each of the two containers has the other's URL", () => {
    const vendor = services[new URL(settings.live.baseUrl).hostname]!
    const sandboxSettings = readSandboxSettings(vendor.environment)
    expect(sandboxSettings).toMatchObject({
      settings: {
        port: Number(new URL(settings.live.baseUrl).port),
        host: '0.0.0.0',
        sdkAppId: settings.live.sdkAppId,
        adminAccounts: [settings.live.adminAccount],
        secretKey: settings.live.secretKey,
        callbackToken: settings.live.callbackTokens[0],
      },
    })
    const { hostname, port, pathname } = new URL(vendor.environment['SANDBOX_CALLBACK_URL']!)
    expect({ port, pathname }).toEqual({ port: name === 'service' ? '3000' : '8080', pathname: '/callbacks/live' })
    const callbackReceivers = hostname === name ? [name] : Object.keys(services[hostname]!.dependsOn)
    expect(callbackReceivers).toContain(name)
  })
})

it('the two instances share only the signing key and the API keys', () => {
  const [a, b] = [services['service-a']!, services['service-b']!]
  const sharedMounts = a.mounts.filter(({ source }) => b.mounts.some((other) => other.source === source))
  expect(sharedMounts.map(({ target }) => target).toSorted()).toEqual(['/keys', '/run/secrets/api-keys.json', '/trusted'])
  expect(sharedMounts.every(({ readOnly }) => readOnly)).toBe(true)
  expect(a.environment).toEqual(b.environment)
  // The instances split the vendor's limit of 200 calls per second.
  expect(2 * loadSettings(a.environment).live.rateLimit).toBe(200)
})

it.each(sandboxes)('%s sets only known environment variables and stores its rooms on a volume', (_, { environment, mounts }) => {
  const accessedVariables = new Set<string>()
  const env = new Proxy(environment, { get: (target, name) => (accessedVariables.add(String(name)), Reflect.get(target, name)) })
  expect(readSandboxSettings(env)).not.toHaveProperty('problems')
  expect(Object.keys(environment).filter((name) => !accessedVariables.has(name))).toEqual([])
  expect(mounts).toEqual([expect.objectContaining({ type: 'volume', target: '/data', readOnly: false })])
  expect(environment['SANDBOX_STATE_FILE']).toMatch(/^\/data\//)
})

it('the demo API key has every scope and is labeled as a demo key in the guide', () => {
  const guide = readFileSync(join(root, 'docs/how-to/try-eventstoredb.md'), 'utf8')
  const secret = 'trying-only-never-in-production'
  expect(guide).toContain(secret)
  const keys = JSON.parse(readFileSync(join(root, 'deploy/demo/api-keys.json'), 'utf8')) as { sha256: string; scopes: string[] }[]
  expect(keys.map(({ sha256 }) => sha256)).toEqual([createHash('sha256').update(secret).digest('hex')])
  expect(keys[0]!.scopes).toHaveLength(5)
})
