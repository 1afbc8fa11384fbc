// Runs a projection on Kurrent's published engine. Reads {source, streams} as JSON and writes {emitted, states, unhandled}.
// The first argument is the package name.
//
// If the engine is unavailable, this prints the reason to stderr and exits with code 3. Any other failure means that the engines
// disagree, and uses a different exit code.
import { text } from 'node:stream/consumers'

const exitAsUnavailable = (error) => {
  process.stderr.write(`${String(error?.message ?? error).split('\n')[0]}\n`)
  process.exit(3)
}

const loadEngine = async () => {
  const { createProjection } = await import(process.argv[2])
  // The first projection loads the engine's native code, so start with a trivial one that cannot fail for another reason.
  createProjection('fromAll().when({ Nothing: () => {} })', { engineVersion: 1 }).test().dispose()
  return createProjection
}

const createProjection = await loadEngine().catch(exitAsUnavailable)
const { source, streams } = JSON.parse(await text(process.stdin))
const run = createProjection(source, { engineVersion: 1 }).test()
const emitted = {}
const unhandled = new Set()
const maxStreamLength = Math.max(...streams.map(({ events }) => events.length))
for (let sequenceNumber = 0; sequenceNumber < maxStreamLength; sequenceNumber += 1) {
  for (const { name, events } of streams) {
    const event = events[sequenceNumber]
    if (!event) {
      continue
    }
    const { id: eventId, type: eventType, data, metadata } = event
    const step = run.feed({ eventId, eventType, streamId: name, sequenceNumber, isJson: true, data, metadata })
    if (step.status === 'processed') {
      for (const { streamId, eventType, data } of step.emitted) {
        ;(emitted[streamId] ??= []).push({ type: eventType, data })
      }
    } else if (step.reason === 'unhandled') {
      unhandled.add(eventType)
    } else {
      throw new Error(`event ${sequenceNumber}@${name} (${eventType}) was ${step.status}: ${step.reason}`)
    }
  }
}
const states = Object.fromEntries(streams.map(({ name }) => [name, run.getState(name)]))
process.stdout.write(JSON.stringify({ emitted, states, unhandled: [...unhandled] }), () => process.exit(0))
