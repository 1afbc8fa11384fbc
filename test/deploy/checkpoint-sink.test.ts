import { resolve } from 'node:path'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { loadSettings } from '#platform'
import { resolveCompose, withCompose } from './support/compose.js'

const productionEnv = {
  PUBLIC_URL: 'https://ledger.example.org',
  LEDGER_ORIGIN: 'ledger.example.org/rooms',
  LIVE_BASE_URL: 'https://adminapisgp.im.qcloud.com',
  LIVE_SDK_APP_ID: '1600012345',
  LIVE_ADMIN_ACCOUNT: 'room-ledger',
  LIVE_SECRET_KEY: crypto.randomUUID(),
  LIVE_CALLBACK_TOKEN: crypto.randomUUID(),
  LIVE_CALLBACK_PATH_SECRET: crypto.randomUUID(),
  LIVE_RECORD_ON_AIR: 'true',
  API_KEYS_FILE: 'keys.json',
  REQUIRE_REASON: 'true',
  METRICS_SCOPE: 'metrics:read',
  TRUSTED_PROXIES: '127.0.0.1',
}

const httpsSink = { AUDIT_CHECKPOINT_SINK: 'https://user:password@sink.example.org:8443/ledger' }
const bucketSink = {
  AUDIT_CHECKPOINT_SINK: 's3://bucket/ledger',
  AUDIT_S3_ENDPOINT: 'https://cos.ap-singapore.myqcloud.com',
  AUDIT_S3_ACCESS_KEY_ID: 'AKID1',
  AUDIT_S3_SECRET_ACCESS_KEY: crypto.randomUUID(),
}

const secondLineForUrl = { CONTAINER_SINK_VOLUME: 'checkpoints' }

/** The lines of `.env` that docs/reference/checkpoint-sink.md asks for. */
const documentedSinks: Record<string, string>[] = [
  { AUDIT_CHECKPOINT_SINK: '/mnt/checkpoints', CHECKPOINT_DIR: '/mnt/checkpoints' },
  { AUDIT_CHECKPOINT_SINK: '/mnt/checkpoints/ledger', CHECKPOINT_DIR: '/mnt/checkpoints' },
  { ...httpsSink, ...secondLineForUrl },
  { ...bucketSink, ...secondLineForUrl },
]

/** Returns the URL, the volume, or the host's directory that receives the container's checkpoints. */
const findSink = (variables: Record<string, string>): string | undefined => {
  const env = { ...productionEnv, ...variables }
  const { environment, mounts } = resolveCompose([], 'docker-compose.production.yml', env).services['service']!
  const sink = loadSettings({ ...env, ...environment }).audit.checkpointSink!
  if (sink.includes('://')) {
    expect(mounts.filter(({ type }) => type === 'bind')).toEqual([])
    return sink
  }
  const mount = mounts.find(({ target }) => sink.startsWith(target))
  return mount && sink.replace(mount.target, mount.source)
}

/** Runs the health check against the container's mounts and a healthy service, and returns its exit code. */
const runHealthCheck = async (variables: Record<string, string>): Promise<number> => {
  const { services } = resolveCompose([], 'docker-compose.production.yml', { ...productionEnv, ...variables })
  const { environment, mounts, healthcheck } = services['service']!
  const mountTable = [{ target: '/' }, ...mounts].map(({ target }) => `disk ${resolve(target).replaceAll(' ', '\\040')} ext4 rw 0 0\n`)
  return runInNewContext(healthcheck!.at(-1)!, {
    process: { env: environment, exit: (code: number) => code },
    fs: { readFileSync: () => mountTable.join('') },
    path: { resolve },
    fetch: async () => ({ ok: true }),
  })
}

it.each([...documentedSinks, {}, { CHECKPOINT_DIR: '/mnt/checkpoint copies/' }])(
  'the container is healthy if its sink is mounted or a URL (case %#)',
  (variables) => expect(runHealthCheck(variables)).resolves.toBe(0),
)

it.each([secondLineForUrl, { CHECKPOINT_DIR: '/mnt/check' }])(
  'the container is unhealthy if a leftover %o keeps its sink from being mounted',
  (leftover) => expect(runHealthCheck({ AUDIT_CHECKPOINT_SINK: '/mnt/checkpoints', ...leftover })).rejects.toThrow('CHECKPOINT_DIR'),
)

it.each(documentedSinks)('production Compose uses the sink in .env (case %#)', (variables) => {
  const sink = variables['AUDIT_CHECKPOINT_SINK']!

  expect(findSink(variables)).toBe(sink)
})

it('production Compose uses its own volume if .env has no sink', () => {
  expect(findSink({})).toBe('checkpoints')
})

withCompose(() => {
  it.each([{ AUDIT_CHECKPOINT_SINK: '/mnt/checkpoints' }, { AUDIT_CHECKPOINT_SINK: './checkpoint copies' }, httpsSink, bucketSink])(
    'production Compose stops and names the second line if the sink lacks it, without printing the sink (case %#)',
    (variables) => {
      expect(() => findSink(variables)).toThrow(/add CHECKPOINT_DIR=PATH .* or CONTAINER_SINK_VOLUME=checkpoints/)
      expect(() => findSink(variables)).not.toThrow(variables.AUDIT_CHECKPOINT_SINK)
    },
  )

  it.each([{}, secondLineForUrl, { CONTAINER_SINK_VOLUME: '/mnt/shared' }, ...documentedSinks])(
    'production Compose stops if .env has CONTAINER_SINK, instead of ignoring that sink (case %#)',
    (variables) => expect(() => findSink({ ...variables, CONTAINER_SINK: '/checkpoints/ledger' })).toThrow('replace CONTAINER_SINK'),
  )
})
