import { resolve } from 'node:path'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { loadSettings } from '#platform'
import { resolveCompose, withCompose } from '../deploy/support/compose.js'
import { composeSinks, httpsSink, productionEnv } from './manual-inputs.js'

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

it.each([...composeSinks.map(([, variables]) => variables), {}, { CHECKPOINT_DIR: '/mnt/checkpoint copies/' }])(
  'the container is healthy if its sink is mounted or a URL (case %#)',
  (variables) => expect(runHealthCheck(variables)).resolves.toBe(0),
)

it.each([{ AUDIT_S3_ACCESS_KEY_ID: 'AKID1' }, { CONTAINER_SINK_VOLUME: 'checkpoints' }, { CHECKPOINT_DIR: '/mnt/check' }])(
  'the container is unhealthy if a leftover %o keeps its sink from being mounted',
  (leftover) => expect(runHealthCheck({ AUDIT_CHECKPOINT_SINK: '/mnt/checkpoints', ...leftover })).rejects.toThrow('CHECKPOINT_DIR'),
)

it.each(composeSinks)('production Compose keeps the sink of a .env from %s (case %#)', (_, variables) => {
  const sink = variables['AUDIT_CHECKPOINT_SINK']!

  expect(findSink(variables)).toBe(sink.includes('://') ? sink : resolve(sink))
})

it('production Compose uses its own volume if .env has no sink', () => {
  expect(findSink({})).toBe('checkpoints')
})

withCompose(() => {
  it.each([httpsSink.AUDIT_CHECKPOINT_SINK, 'https://sink.example.org'])(
    'production Compose names the line that the sink %s of 1297896 needs',
    (sink) => {
      expect(() => findSink({ AUDIT_CHECKPOINT_SINK: sink })).toThrow('add the line CONTAINER_SINK_VOLUME=checkpoints to .env')
      expect(findSink({ AUDIT_CHECKPOINT_SINK: sink, CONTAINER_SINK_VOLUME: 'checkpoints' })).toBe(sink)
    },
  )
})
