import { resolve } from 'node:path'
import { expect, it } from 'vitest'
import { loadSettings } from '#platform'
import { composeCommand, resolveCompose } from '../deploy/support/compose.js'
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

it.each(composeSinks)('production Compose keeps the sink of a .env from %s (case %#)', (_, variables) => {
  const sink = variables['AUDIT_CHECKPOINT_SINK']!

  expect(findSink(variables)).toBe(sink.includes('://') ? sink : resolve(sink))
})

it('production Compose uses its own volume if .env has no sink', () => {
  expect(findSink({})).toBe('checkpoints')
})

if (composeCommand) {
  it.each([httpsSink.AUDIT_CHECKPOINT_SINK, 'https://sink.example.org'])(
    'production Compose names the line that the sink %s of 1297896 needs',
    (sink) => {
      expect(() => findSink({ AUDIT_CHECKPOINT_SINK: sink })).toThrow('add the line CONTAINER_SINK_VOLUME=checkpoints to .env')
      expect(findSink({ AUDIT_CHECKPOINT_SINK: sink, CONTAINER_SINK_VOLUME: 'checkpoints' })).toBe(sink)
    },
  )
}
