import { isJsonObject, isStringArray } from './read-json.js'
import { SeededRandom } from './seeded-random.js'

/** The faults to inject. Every number is a probability from 0 to 1, except `seed`, `retry`, the error code, and those in `Ms`. */
export interface FaultSettings {
  readonly seed: number
  /** How far the sandbox's clock is ahead of the machine's, or behind it if negative. */
  readonly clockOffsetMs: number
  readonly callbacks: {
    /** The probability that a callback is never sent. */
    readonly drop: number
    /** The probability that a callback is sent twice. */
    readonly duplicate: number
    /** Every callback is delayed by this many milliseconds. The order is preserved. */
    readonly delayMs: number
    /**
     * The probability that a callback is delayed by 500 ms, so that later callbacks arrive first. A room's delayed callbacks are sent in
     * random order.
     */
    readonly shuffle: number
    /** How many times a failed callback is retried. By default, the vendor does not retry. */
    readonly retry: number
  }
  readonly rest: {
    /** Makes calls fail with the given error code and probability. A failed call has no effect. */
    readonly failWith: { readonly code: number; readonly probability: number } | null
    /** The probability that a call gets no response and has no effect. */
    readonly timeout: number
    /** The probability that a write takes effect but gets no response. */
    readonly acceptThenTimeout: number
    /** The probability that a write gets its normal response, but has no effect and triggers no callback. */
    readonly acceptWithoutEffect: number
    /** The probability that a call has no effect and gets an HTML 502 response, as if from a gateway. */
    readonly http502: number
    /** Every read shows the rooms as they were this long ago. */
    readonly readLagMs: number
    /** Limits the other faults to these commands. Null means all room and seat commands. */
    readonly commands: readonly string[] | null
  }
}

export const noFaults: FaultSettings = {
  seed: 1,
  clockOffsetMs: 0,
  callbacks: { drop: 0, duplicate: 0, delayMs: 0, shuffle: 0, retry: 0 },
  rest: { failWith: null, timeout: 0, acceptThenTimeout: 0, acceptWithoutEffect: 0, http502: 0, readLagMs: 0, commands: null },
}

type RestFault = { kind: 'none' | 'timeout' | 'acceptThenTimeout' | 'acceptWithoutEffect' | 'http502' } | { kind: 'failWith'; code: number }

export function createFaultInjector() {
  let current = noFaults
  let random = createSeededRandom(current.seed)
  return {
    settings: () => current,
    /** Replaces the settings and reseeds the random number generator. */
    replace(settings: FaultSettings): FaultSettings {
      random = createSeededRandom(settings.seed)
      current = settings
      return current
    },
    // Draw a random number for every fault, even a disabled one. Otherwise, enabling one fault would change which requests get other
    // faults.
    forCallback(roomId: string) {
      const isTriggered = (fault: 'drop' | 'duplicate' | 'shuffle') => random(`callback:${roomId}`) < current.callbacks[fault]
      return { drop: isTriggered('drop'), duplicate: isTriggered('duplicate'), shuffle: isTriggered('shuffle') }
    },
    forCall(command: string, roomId: string, isWrite: boolean): RestFault {
      const stream = `call:${command}:${roomId}`
      const [http502Roll, failureRoll, timeoutRoll, lostResponseRoll] = [random(stream), random(stream), random(stream), random(stream)]
      // Use a separate random sequence for this fault, so that it does not change the other faults' results for a given seed.
      const noEffectRoll = random(`effect:${command}:${roomId}`)
      const { rest } = current
      if (rest.commands && !rest.commands.includes(command)) {
        return { kind: 'none' }
      }
      if (http502Roll < rest.http502) {
        return { kind: 'http502' }
      }
      if (timeoutRoll < rest.timeout) {
        return { kind: 'timeout' }
      }
      if (rest.failWith && failureRoll < rest.failWith.probability) {
        return { kind: 'failWith', code: rest.failWith.code }
      }
      if (isWrite && lostResponseRoll < rest.acceptThenTimeout) {
        return { kind: 'acceptThenTimeout' }
      }
      if (isWrite && noEffectRoll < rest.acceptWithoutEffect) {
        return { kind: 'acceptWithoutEffect' }
      }
      return { kind: 'none' }
    },
    /** Returns the items in random order. With two or more items, the order always differs from the original. */
    shuffle<Item>(items: readonly Item[], roomId: string): Item[] {
      const shuffled = items
        .map((item) => ({ item, order: random(`mix:${roomId}`) }))
        .toSorted((a, b) => a.order - b.order)
        .map(({ item }) => item)
      const [first, ...others] = shuffled
      return first !== undefined && shuffled.every((item, index) => item === items[index]) ? [...others, first] : shuffled
    },
  }
}
export type FaultInjector = ReturnType<typeof createFaultInjector>

/**
 * Creates a seeded generator of random numbers in [0, 1), with a separate sequence for each name that is passed to it. Requests for one
 * room therefore never affect which faults are injected for another room. This keeps concurrent runs reproducible.
 */
function createSeededRandom(seed: number) {
  const sequences = new Map<string, SeededRandom>()
  return (name: string): number => {
    const sequence = sequences.get(name) ?? new SeededRandom(`${seed}:${name}`)
    sequences.set(name, sequence)
    return sequence.next()
  }
}

/** Returns the normalized value, or undefined if the value is invalid. */
type FieldParser = (value: unknown) => unknown

/** Parses a probability from 0 to 1. It also accepts `true` for 1 (always) and `false` for 0 (never). */
const parseProbability: FieldParser = (value) => {
  if (typeof value === 'boolean') {
    return Number(value)
  }
  return typeof value === 'number' && value >= 0 && value <= 1 ? value : undefined
}
const integerParser =
  (max: number, min = 0): FieldParser =>
  (value) =>
    Number.isSafeInteger(value) && Number(value) >= min && Number(value) <= max ? value : undefined
const parseErrorCode = integerParser(Number.MAX_SAFE_INTEGER, 1)
const parseFailWith: FieldParser = (value) => {
  if (value === null) {
    return null
  }
  const { code: rawCode, probability: rawProbability = 1, ...unknownFields } = isJsonObject(value) ? value : { code: value }
  const parsed = { code: parseErrorCode(rawCode), probability: parseProbability(rawProbability) }
  return Object.keys(unknownFields).length > 0 || Object.values(parsed).includes(undefined) ? undefined : parsed
}

const groups: Readonly<Record<'callbacks' | 'rest', Readonly<Record<string, FieldParser>>>> = {
  callbacks: {
    drop: parseProbability,
    duplicate: parseProbability,
    shuffle: parseProbability,
    delayMs: integerParser(600_000),
    retry: integerParser(10),
  },
  rest: {
    timeout: parseProbability,
    acceptThenTimeout: parseProbability,
    acceptWithoutEffect: parseProbability,
    http502: parseProbability,
    readLagMs: integerParser(600_000),
    failWith: parseFailWith,
    commands: (value) => (value === null || isStringArray(value) ? value : undefined),
  },
}
const dayMs = 86_400_000
const topLevel = {
  seed: integerParser(Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER),
  clockOffsetMs: integerParser(dayMs, -dayMs),
  ...groups.callbacks,
  ...groups.rest,
}

/**
 * Parses the body of `PUT /_sandbox/faults`. A fault can be set in its group (`callbacks`, `callback`, or `rest`) or at the top level.
 * Omitted faults are disabled.
 * @returns the settings, or an error message for each invalid field
 */
export function parseFaultSettings(body: Record<string, unknown>): { settings: FaultSettings } | { errors: Record<string, string> } {
  const errors: Record<string, string> = {}
  const values = new Map<string, unknown>()
  const parseGroup = (from: unknown, parsers: Readonly<Record<string, FieldParser>>, group = '') => {
    if (!isJsonObject(from)) {
      return void (errors[group] = 'must be an object')
    }
    for (const [name, value] of Object.entries(from)) {
      const path = group === '' ? name : `${group}.${name}`
      const parsed = Object.hasOwn(parsers, name) ? parsers[name]!(value) : undefined
      if (!Object.hasOwn(parsers, name)) {
        errors[path] = 'is not a known fault'
      } else if (parsed === undefined) {
        errors[path] = 'has an invalid value'
      } else {
        values.set(name, parsed)
      }
    }
  }
  const { callback = {}, callbacks = callback, rest = {}, ...flat } = body
  parseGroup(callbacks, groups.callbacks, 'callbacks')
  parseGroup(rest, groups.rest, 'rest')
  parseGroup(flat, topLevel)
  const withOverrides = <Group extends object>(defaults: Group): Group =>
    Object.fromEntries(Object.entries(defaults).map(([name, value]) => [name, values.get(name) ?? value])) as Group
  if (Object.keys(errors).length > 0) {
    return { errors }
  }
  const { seed, clockOffsetMs } = withOverrides(noFaults)
  return { settings: { seed, clockOffsetMs, callbacks: withOverrides(noFaults.callbacks), rest: withOverrides(noFaults.rest) } }
}
