import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { resolveCompose } from './support/compose.js'
import { root } from './support/compose-model.js'

const { services } = resolveCompose(['cluster'])
const nodes = Object.entries(services).filter(([, { environment }]) => environment['EVENTSTORE_CLUSTER_SIZE'] === '3')
const names = nodes.map(([name]) => name)

it('the Compose file defines three cluster nodes and generates a certificate for each', () => {
  expect(names).toEqual(['node1', 'node2', 'node3'])
  expect(services['certificates']!.environment['NODES']!.split(' ')).toEqual(names)
})

describe.each(nodes)('%s', (name, { environment, mounts, ports, dependsOn }) => {
  it('advertises the hostname in its TLS certificate and uses the other two cluster nodes as gossip seeds', () => {
    expect(environment).toMatchObject({ EVENTSTORE_NODE_HOST_ADVERTISE_AS: name, EVENTSTORE_REPLICATION_HOST_ADVERTISE_AS: name })
    const otherNodes = names.filter((other) => other !== name).map((other) => `${other}:2113`)
    expect(environment['EVENTSTORE_GOSSIP_SEED']!.split(',')).toEqual(otherNodes)
    expect(dependsOn).toEqual({ certificates: 'service_completed_successfully' })
  })

  it('requires TLS, uses its own key, and cannot read the CA key', () => {
    expect(environment).not.toHaveProperty('EVENTSTORE_INSECURE')
    expect(ports).toEqual([])
    expect(mounts).toEqual([
      { type: 'volume', source: `${name}-data`, target: '/var/lib/kurrentdb', readOnly: false },
      { type: 'volume', source: `${name}-certificate`, target: '/certificate', readOnly: true },
      { type: 'volume', source: 'trusted', target: '/trusted', readOnly: true },
    ])
    for (const variable of ['EVENTSTORE_CERTIFICATE_FILE', 'EVENTSTORE_CERTIFICATE_PRIVATE_KEY_FILE']) {
      expect(environment[variable]).toMatch(/^\/certificate\/node\.(crt|key)$/)
    }
    expect(environment['EVENTSTORE_TRUSTED_ROOT_CERTIFICATES_PATH']).toBe('/trusted/authorities')
  })

  it('runs the projections that the ledger needs', () => {
    expect(environment).toMatchObject({ EVENTSTORE_RUN_PROJECTIONS: 'All', EVENTSTORE_START_STANDARD_PROJECTIONS: 'false' })
  })
})

it('the single-node setup runs EventStoreDB in insecure mode and outside any cluster', () => {
  const { environment, ports } = services['eventstoredb']!
  expect(environment).toMatchObject({ EVENTSTORE_INSECURE: 'true', EVENTSTORE_CLUSTER_SIZE: '1', EVENTSTORE_RUN_PROJECTIONS: 'All' })
  expect(ports).toEqual(['127.0.0.1:2113:2113'])
})

it('only the certificate job can access the CA key', () => {
  const servicesWithCaKey = Object.entries(services).filter(([, { mounts }]) =>
    mounts.some(({ source }) => source === 'certificate-authority'),
  )
  expect(servicesWithCaKey.map(([name]) => name)).toEqual(['certificates'])
})

it('the proxy balances load across both instances, checks their readiness, and never retries write requests', () => {
  const caddyfile = readFileSync(join(root, 'deploy/cluster/Caddyfile'), 'utf8')
  expect(/reverse_proxy ([^@\n]*) \{/.exec(caddyfile)![1]!.split(' ')).toEqual(['service-a:3000', 'service-b:3000'])
  expect(caddyfile).toContain('health_uri /health/ready')
  // Without this option, the proxy retries only read requests.
  expect(caddyfile).not.toContain('lb_retry_match')
  expect(Object.keys(services['proxy']!.dependsOn)).toEqual(['service-a', 'service-b'])
})
