import { randomBytes } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { buildProductionChecklist, loadSettings } from '#platform/settings'
import { resolveCompose, resolveWithCompose, resolveWithoutDocker, withCompose } from './support/compose.js'

const file = 'docker-compose.production.yml'
/** The .env file from the production guide. */
const documentedEnv = {
  LIVE_BASE_URL: 'https://adminapisgp.im.qcloud.com',
  LIVE_SDK_APP_ID: '1600012345',
  LIVE_ADMIN_ACCOUNT: 'room-ledger',
  LIVE_SECRET_KEY: randomBytes(32).toString('hex'),
  LIVE_CALLBACK_TOKEN: randomBytes(32).toString('hex'),
  API_KEYS_FILE: 'keys.json',
  AUDIT_CHECKPOINT_SINK: '/mnt/checkpoints',
  CHECKPOINT_DIR: '/mnt/checkpoints',
}

describe('the production Compose file', () => {
  const { services } = resolveCompose(['monitoring'], file, documentedEnv)
  const service = services['service']!

  it('runs only the service by default, without a sandbox or other dependencies', () => {
    expect(Object.keys(resolveCompose([], file, documentedEnv).services)).toEqual(['service'])
    expect(service.dependsOn).toEqual({})
    expect(Object.keys(services).toSorted()).toEqual(['grafana', 'prometheus', 'service'])
  })

  it('uses the real vendor with the documented settings and writes only to its volumes', () => {
    const settings = loadSettings({ ...documentedEnv, ...service.environment })
    expect(settings).toMatchObject({ host: '0.0.0.0', port: 3000, live: { baseUrl: documentedEnv.LIVE_BASE_URL } })
    const writableMounts = service.mounts.filter(({ readOnly }) => !readOnly).map(({ source, target }) => [source, target])
    expect(writableMounts).toEqual([
      ['/mnt/checkpoints', settings.audit.checkpointSink],
      ['data', settings.dataDir],
    ])
    expect(service.mounts.find(({ target }) => target === settings.apiKeysFile)?.source).toMatch(/\/keys\.json$/)
  })

  it.each(['https://user:password@sink.example.org/ledger', 's3://bucket/ledger'])('passes the sink %s to the service', (url) => {
    const env = { ...documentedEnv, AUDIT_CHECKPOINT_SINK: url, CHECKPOINT_DIR: '', CONTAINER_SINK_VOLUME: 'checkpoints' }
    const { environment, mounts } = resolveCompose([], file, env).services['service']!

    expect(environment['AUDIT_CHECKPOINT_SINK']).toBe(url)
    expect(mounts.filter(({ type }) => type === 'bind')).toEqual([])
  })

  it.each([
    [{}, false],
    [{ CONTAINER_SINK_VOLUME: 'checkpoints' }, false],
    [{ AUDIT_CHECKPOINT_SINK: '/checkpoints', CONTAINER_SINK_VOLUME: 'checkpoints' }, false],
    [{ CHECKPOINT_DIR: '/mnt/checkpoints' }, true],
    [{ CONTAINER_SINK_VOLUME: '/mnt/shared' }, true],
    [{ AUDIT_CHECKPOINT_SINK: 'https://sink.example.org/ledger', CONTAINER_SINK_VOLUME: 'checkpoints' }, true],
  ])('counts the sink of %o as external checkpoint storage: %s', (variables, ok) => {
    const env = { ...documentedEnv, AUDIT_CHECKPOINT_SINK: '', CHECKPOINT_DIR: '', ...variables }
    const { environment } = resolveCompose([], file, env).services['service']!

    expect(buildProductionChecklist(loadSettings({ ...env, ...environment }))).toContainEqual(
      expect.objectContaining({ id: 'checkpoint-sink', ok }),
    )
  })

  it('gives Prometheus the API key in PROMETHEUS_KEY_FILE', () => {
    const { mounts } = resolveCompose(['monitoring'], file, { ...documentedEnv, PROMETHEUS_KEY_FILE: '/srv/key' }).services['prometheus']!

    expect(mounts).toContainEqual(expect.objectContaining({ source: '/srv/key', target: '/etc/prometheus/metrics-key' }))
  })

  it('has resource limits and runs as a non-root user on a read-only file system', () => {
    expect(service).toMatchObject({ hasResourceLimits: true, user: '1000:1000', readOnly: true, capDrop: ['ALL'] })
    expect(service.ports).toEqual(['127.0.0.1:3000:3000'])
  })

  withCompose(() => {
    it('fails without vendor credentials, because the service would otherwise start a sandbox', () => {
      expect(() => resolveWithCompose([], file)).toThrow(/LIVE_BASE_URL/)
    })

    it('is parsed the same way by Docker Compose and by the tests', () => {
      const parsedModel = resolveWithoutDocker(['monitoring'], file, documentedEnv)
      expect({ ...resolveWithCompose(['monitoring'], file, documentedEnv), volumes: parsedModel.volumes }).toEqual(parsedModel)
    })
  })
})
