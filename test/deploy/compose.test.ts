import { existsSync, readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { describe, expect, it } from 'vitest'
import { resolveCompose, resolveWithCompose, resolveWithoutDocker, withCompose } from './support/compose.js'
import { root, type Mount } from './support/compose-model.js'

const { version } = JSON.parse(readFileSync(`${root}package.json`, 'utf8')) as { version: string }

it.each([
  ['docker-compose.yml', '26.0.4'],
  ['.github/workflows/ci.yml', '26.0.4'],
  ['docker-compose.eventstoredb-24.yml', '24.10.10'],
])('runs a server in %s that has the fixes to projections of %s', (file, fixedIn) => {
  const [, pinned] = /(?:kurrentdb|eventstoredb-ee):([\d.]+)/.exec(readFileSync(`${root}${file}`, 'utf8'))!

  expect(pinned.localeCompare(fixedIn, 'en', { numeric: true })).toBeGreaterThanOrEqual(0)
})

describe.each([
  ['docker compose up', []],
  ['docker compose --profile cluster up', ['cluster']],
  ['docker compose --profile monitoring up', ['monitoring']],
])('the configuration for "%s"', (_, profiles) => {
  const model = resolveCompose(profiles)
  const serviceEntries = Object.entries(model.services)
  const longRunningServices = serviceEntries.filter(([, { restart }]) => restart !== undefined)

  withCompose(() => {
    it('is parsed the same way by Docker Compose and by the test parser', () => {
      const parsedModel = resolveWithoutDocker(profiles)
      // Our parser lists all volumes in the file, while Compose lists only those of the active profiles.
      expect({ ...resolveWithCompose(profiles), volumes: parsedModel.volumes }).toEqual(parsedModel)
    })
  })

  it.each(serviceEntries)('pins the image of %s to an exact tag', (_name, { image, built }) => {
    const tag = /:([^/:]+)$/.exec(image)?.[1]
    expect(tag).toMatch(/^v?\d+\.\d+\.\d+/)
    expect(image).toMatch(built ? `room-ledger:${version}` : /^(?!room-ledger:)/)
  })

  it('builds the image only once', () => {
    expect(serviceEntries.filter(([, { buildsImage }]) => buildsImage)).toHaveLength(1)
  })

  it.each(serviceEntries)('sets memory and process limits for %s', (_name, { hasResourceLimits }) => {
    expect(hasResourceLimits).toBe(true)
  })

  it.each(longRunningServices)(
    'restarts %s automatically, and defines a health check that dependent services wait for',
    (name, { healthcheck, restart }) => {
      expect(restart).toBe('unless-stopped')
      expect(healthcheck?.[0]).toBe('CMD')
      const conditions = serviceEntries.flatMap(([, { dependsOn }]) => dependsOn[name] ?? [])
      expect(conditions.filter((condition) => condition !== 'service_healthy')).toEqual([])
    },
  )

  it('runs one-off jobs to completion before their dependents start', () => {
    for (const [name] of serviceEntries.filter(([, { restart }]) => restart === undefined)) {
      const conditions = serviceEntries.flatMap(([, { dependsOn }]) => dependsOn[name] ?? [])
      expect(new Set(conditions)).toEqual(new Set(['service_completed_successfully']))
    }
  })

  it.each(serviceEntries)('makes %s depend only on services that are enabled', (_name, { dependsOn }) => {
    expect(Object.keys(dependsOn).filter((name) => !(name in model.services))).toEqual([])
  })

  it.each(serviceEntries.filter(([, { built }]) => built))('runs %s as a non-root user on a read-only file system', (_name, service) => {
    expect(service.user).toMatch(/^[1-9]\d*:[1-9]\d*$/)
    expect(service).toMatchObject({
      readOnly: true,
      tmpfs: ['/tmp'],
      capDrop: ['ALL'],
      capAdd: [],
      securityOpt: ['no-new-privileges:true'],
    })
    expect(service.mounts.filter(({ type }) => type === 'bind')).toEqual([])
  })

  it.each(serviceEntries)(
    'prevents %s from gaining privileges and publishes its ports on loopback only',
    (_name, { securityOpt, ports }) => {
      expect(securityOpt).toContain('no-new-privileges:true')
      for (const port of ports) {
        expect(port).toMatch(/^127\.0\.0\.1:\d+:\d+$/)
      }
    },
  )

  it.each(serviceEntries)('mounts only existing volumes and files in %s', (_name, { mounts }) => {
    const mountExists = ({ type, source }: Mount): boolean =>
      type === 'volume' ? model.volumes.includes(source) : relative(root, source).startsWith('deploy/') && existsSync(source)
    expect(mounts.filter((mount) => !mountExists(mount))).toEqual([])
  })

  it('publishes each port only once, and lets at most one container write to each volume', () => {
    const publishedPorts = serviceEntries.flatMap(([, { ports }]) => ports.map((port) => port.split(':')[1]))
    expect(publishedPorts).toEqual([...new Set(publishedPorts)])
    const writableVolumes = serviceEntries.flatMap(([, { mounts }]) =>
      mounts.filter(({ readOnly }) => !readOnly).map(({ source }) => source),
    )
    expect(writableVolumes).toEqual([...new Set(writableVolumes)])
  })
})

it.each(['docker-compose.yml', 'docker-compose.production.yml', 'deploy/monitoring/docker-compose.yml'])(
  '%s states the license of each image',
  (file) => {
    const images = readFileSync(`${root}${file}`, 'utf8').match(/^ +image: .*$/gm) ?? []
    expect(images.length).toBeGreaterThan(0)
    expect(images.filter((line) => !/ # .*(Apache|AGPL|BSD|License)/.test(line))).toEqual([])
  },
)

describe('the single-node and cluster setups', () => {
  it('share only the image, so they can run side by side', () => {
    const singleNodeNames = new Set(Object.keys(resolveCompose([]).services))
    const { services } = resolveCompose(['cluster'])
    const clusterServices = Object.entries(services).filter(([name]) => !singleNodeNames.has(name))
    const getVolumes = (entries: typeof clusterServices): Set<string> =>
      new Set(entries.flatMap(([, { mounts }]) => mounts.filter(({ type }) => type === 'volume').map(({ source }) => source)))
    const singleNodeServices = Object.entries(services).filter(([name]) => singleNodeNames.has(name))
    const singleNodeVolumes = getVolumes(singleNodeServices)
    expect([...getVolumes(clusterServices)].filter((volume) => singleNodeVolumes.has(volume))).toEqual([])
    for (const [, { dependsOn }] of clusterServices) {
      expect(Object.keys(dependsOn).filter((name) => name !== 'image' && singleNodeNames.has(name))).toEqual([])
    }
  })

  it('start all required containers when only `service` or `proxy` is specified', () => {
    const { services } = resolveCompose(['cluster'])
    const listWithDependencies = (name: string): string[] => [
      name,
      ...Object.keys(services[name]?.dependsOn ?? {}).flatMap(listWithDependencies),
    ]
    const singleNodeNames = Object.keys(resolveCompose([]).services)
    expect(new Set(listWithDependencies('service'))).toEqual(new Set(singleNodeNames))
    expect(new Set(listWithDependencies('proxy'))).toEqual(
      new Set(Object.keys(services).filter((name) => name === 'image' || !singleNodeNames.includes(name))),
    )
  })
})

withCompose(() => {
  it('switches the image, data directory, and key owner of every server with the override file for EventStoreDB 24.10', () => {
    const defaults = resolveWithCompose(['cluster']).services
    const { services } = resolveWithCompose(['cluster'], ['docker-compose.yml', 'docker-compose.eventstoredb-24.yml'])

    for (const name of ['eventstoredb', 'node1', 'node2', 'node3']) {
      const expected = JSON.parse(JSON.stringify(defaults[name]).replaceAll('/var/lib/kurrentdb', '/var/lib/eventstore'))
      expect(services[name]).toEqual({ ...expected, image: expect.stringContaining('eventstoredb-ee:24.10') })
    }
    expect(services['certificates']!.environment['NODE_OWNER']).toBe('1000:1000')
  })
})
