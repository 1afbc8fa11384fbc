import { LRUCache } from 'lru-cache'
import type { RecordedEvent } from '#store'
import type { ProjectionDefinition } from '#store/projections'
import { createDefinitionPhase } from './definition-phase.js'
import { createEmitter } from './emitter.js'
import { createEventObject } from './event-object.js'
import { getErrorMessage, ProjectionFault } from './fault.js'
import { toPartitionName } from './partition-name.js'
import { handlesEvent, type Query } from './query.js'
import { createRealm, retryWhileStalled, RealmTimeout, type ExecutionLimit, type Realm } from './realm.js'
import { createPartitionEmission, createResultEmissions, computeResult, type ResultEmission } from './results.js'
import { stateToJson } from './state-json.js'

/** EventStoreDB's time limits. Here they apply to the thread's CPU time, so that a busy machine does not cause faults. */
const compileLimitMs = 500
export const handlerLimitMs = 250

/** A partition's state and result, serialized as JSON. `null` means a null state or no result. */
export interface PartitionState {
  readonly state: string | null
  readonly result: string | null
}

/** The outcome of processing a batch of events. The caller is responsible for persisting it. */
export interface BatchOutcome {
  readonly handled: number
  readonly emitted: readonly { readonly cause: RecordedEvent; readonly emissions: readonly ResultEmission[] }[]
  readonly partitions: ReadonlyMap<string, PartitionState>
}

export interface InterpreterOptions {
  readonly definition: ProjectionDefinition
  /** Loads the stored state of a partition that is not cached. */
  readonly load: (partition: string) => PartitionState | undefined
  readonly log: (message: string) => void
  /** The number of partitions to cache in memory. Defaults to 1,000. */
  readonly hotPartitions?: number
}

export interface Interpreter {
  readonly query: Query
  /**
   * Processes the events in order. After an error, the interpreter is unusable and must be replaced.
   * @throws RealmTimeout if the whole batch exceeds the limit for one handler. Retry each event alone, and allow for a busy machine.
   * @throws ProjectionFault if the projection's source is at fault
   */
  process(events: readonly RecordedEvent[], limit?: ExecutionLimit): BatchOutcome
}

/**
 * Compiles a projection's source.
 * @throws ProjectionFault if the source does not compile or uses an unsupported feature
 */
export const createInterpreter = ({ definition, load, log, hotPartitions = 1000 }: InterpreterOptions): Interpreter => {
  const emitter = createEmitter(definition.emits, log)
  const { realm, query } = compile(definition, emitter.globals)

  const partitionCache = new LRUCache<string, PartitionState>({ max: hotPartitions })
  let dirtyPartitions = new Map<string, PartitionState>()
  /** The live state object of the current partition. State makes a round trip through JSON only when the partition changes. */
  let current: { partition: string; state: unknown } | undefined

  const getPartition = (event: RecordedEvent, category: string | null): string | null => {
    const { partitioning } = query
    if (partitioning.kind === 'none') {
      return ''
    }
    if (partitioning.kind === 'stream') {
      return event.stream.startsWith('$$') ? event.stream.slice(2) : event.stream
    }
    return toPartitionName(partitioning.call(createEventObject(event, category, '', realm.parse)))
  }

  const getStoredState = (partition: string): PartitionState | undefined =>
    dirtyPartitions.get(partition) ?? partitionCache.get(partition) ?? load(partition)

  /** Switches `current` to the event's partition, and returns any events emitted while creating the partition. */
  const switchPartition = (partition: string, event: RecordedEvent): ResultEmission[] => {
    if (current?.partition === partition) {
      return []
    }
    const storedState = getStoredState(partition)
    if (storedState && storedState.state !== null) {
      current = { partition, state: realm.parse(storedState.state) }
      return []
    }
    const state = query.init ? query.init() : realm.parse('{}')
    // EventStoreDB also fails here, because it has no log position yet.
    if (emitter.take().length > 0) {
      throw new ProjectionFault('$init must not emit; $created may')
    }
    current = { partition, state }
    for (const createdHandler of query.created) {
      createdHandler(state, createEventObject(event, '', partition, realm.parse))
    }
    const partitionEmissions =
      !storedState && partition !== '' && query.outputState ? [createPartitionEmission(definition.name, partition)] : []
    return [...partitionEmissions, ...emitter.take()]
  }

  const handleEvent = (event: RecordedEvent): ResultEmission[] => {
    const category = query.source.kind === 'categories' && query.source.names.length === 1 ? query.source.names[0]! : null
    const partition = getPartition(event, category)
    if (partition === null) {
      return []
    }
    const emissions = switchPartition(partition, event)
    const handler = query.handlers.get(event.type) ?? query.any!
    const returnedState = handler(current!.state, createEventObject(event, category, partition, realm.parse))
    if (returnedState !== undefined) {
      current!.state = returnedState
    }
    emissions.push(...emitter.take())

    const before = getStoredState(partition)
    const state = stateToJson(current!.state)
    const result = query.outputState ? computeResult(query, current!.state) : null
    if (result !== (before?.result ?? null)) {
      emissions.push(...createResultEmissions(definition.name, partition, result))
    }
    if (!before || before.state !== state || before.result !== result) {
      dirtyPartitions.set(partition, { state, result })
      partitionCache.set(partition, { state, result })
    }
    return emissions
  }

  const process: Interpreter['process'] = (events, limit = { cpuMs: handlerLimitMs, wallMs: handlerLimitMs }) => {
    const matchingEvents = events.filter((event) => handlesEvent(query, event.stream, event.type))
    const emitted: { cause: RecordedEvent; emissions: ResultEmission[] }[] = []
    let cause: RecordedEvent | undefined
    const run = (): void => {
      for (cause of matchingEvents) {
        const emissions = handleEvent(cause)
        if (emissions.length > 0) {
          emitted.push({ cause, emissions })
        }
      }
    }
    try {
      if (matchingEvents.length > 0) {
        realm.run(run, limit)
      }
    } catch (error) {
      if (error instanceof RealmTimeout && (error.stalled || matchingEvents.length > 1)) {
        throw error
      }
      throw new ProjectionFault(`${getErrorMessage(error)} (event ${cause?.revision}@${cause?.stream}, ${cause?.type})`)
    }
    const partitions = dirtyPartitions
    dirtyPartitions = new Map()
    return { handled: matchingEvents.length, emitted, partitions }
  }

  return { query, process }
}

const compile = (definition: ProjectionDefinition, runGlobals: Record<string, unknown>): { realm: Realm; query: Query } => {
  try {
    return retryWhileStalled(compileLimitMs, (limit) => {
      const realm = createRealm()
      const phase = createDefinitionPhase()
      Object.assign(realm.globals, phase.globals, { log: runGlobals['log'] })
      realm.runScript(definition.source, `${definition.name}.js`, limit)
      const query = phase.finish()
      for (const name of Object.keys(phase.globals)) {
        delete realm.globals[name]
      }
      Object.assign(realm.globals, runGlobals)
      return { realm, query }
    })
  } catch (error) {
    throw error instanceof RealmTimeout ? new ProjectionFault(`the script ${error.message} to compile`) : error
  }
}
