import { createHash } from 'node:crypto'
import { isJsonObject, isStringArray } from '../read-json.js'

/** Deliberate faults. Everything but `delayMs`, `retry` and the code is a probability from 0 to 1. */
interface FaultSettings {
  readonly seed: number
  readonly callbacks: {
    /** The callback is never sent. */
    readonly drop: number
    /** It is sent twice. */
    readonly duplicate: number
    /** Every callback leaves this many ms late, in order. */
    readonly delayMs: number
    /** It is held back half a second, overtaken by what follows, and mixed with others of its room that are held. */
    readonly shuffle: number
    /** How often a callback that failed is sent again; the vendor's default is never. */
    readonly retry: number
  }
  readonly rest: {
    /** The call is refused with this code, nothing done. */
    readonly failWith: { readonly code: number; readonly probability: number } | null
    /** No answer, nothing done. */
    readonly timeout: number
    /** Done, and no answer. Reads are spared: they accept nothing. */
    readonly acceptThenTimeout: number
    /** Answered as a success (or refused as ever), and nothing done, no callback. Reads are spared. */
    readonly acceptWithoutEffect: number
    /** A gateway's 502 with HTML, nothing done. */
    readonly http502: number
    /** Only these commands suffer; null = all of `live_engine_http_srv`. */
    readonly commands: readonly string[] | null
  }
}

export const noFaults: FaultSettings = {
  seed: 1,
  callbacks: { drop: 0, duplicate: 0, delayMs: 0, shuffle: 0, retry: 0 },
  rest: { failWith: null, timeout: 0, acceptThenTimeout: 0, acceptWithoutEffect: 0, http502: 0, commands: null },
}

type RestFault = { kind: 'none' | 'timeout' | 'acceptThenTimeout' | 'acceptWithoutEffect' | 'http502' } | { kind: 'failWith'; code: number }

export function createFaultInjector() {
  let present = noFaults
  let roll = createDice(present.seed)
  return {
    settings: () => present,
    /** Replaces the settings and starts the dice again. */
    replace(settings: FaultSettings): FaultSettings {
      roll = createDice(settings.seed)
      present = settings
      return present
    },
    // All dice are cast each time, so that setting one fault does not change whom another one hits.
    forCallback(roomId: string) {
      const strikes = (fault: 'drop' | 'duplicate' | 'shuffle') => roll(`callback:${roomId}`) < present.callbacks[fault]
      return { drop: strikes('drop'), duplicate: strikes('duplicate'), shuffle: strikes('shuffle') }
    },
    forCall(command: string, roomId: string, writes: boolean): RestFault {
      const stream = `call:${command}:${roomId}`
      const [bad, refused, silent, lost] = [roll(stream), roll(stream), roll(stream), roll(stream)]
      // A stream of its own: it was added later, and must not change the numbers of the others.
      const idle = roll(`effect:${command}:${roomId}`)
      const { rest } = present
      if (rest.commands && !rest.commands.includes(command)) {
        return { kind: 'none' }
      }
      if (bad < rest.http502) {
        return { kind: 'http502' }
      }
      if (silent < rest.timeout) {
        return { kind: 'timeout' }
      }
      if (rest.failWith && refused < rest.failWith.probability) {
        return { kind: 'failWith', code: rest.failWith.code }
      }
      if (writes && lost < rest.acceptThenTimeout) {
        return { kind: 'acceptThenTimeout' }
      }
      if (writes && idle < rest.acceptWithoutEffect) {
        return { kind: 'acceptWithoutEffect' }
      }
      return { kind: 'none' }
    },
    /** A random order for what was held back; never the old one if there are two or more. */
    shuffle<Item>(items: readonly Item[], roomId: string): Item[] {
      const mixed = items
        .map((item) => ({ item, order: roll(`mix:${roomId}`) }))
        .toSorted((a, b) => a.order - b.order)
        .map(({ item }) => item)
      const [first, ...others] = mixed
      return first !== undefined && mixed.every((item, index) => item === items[index]) ? [...others, first] : mixed
    },
  }
}
export type FaultInjector = ReturnType<typeof createFaultInjector>

/**
 * Random numbers in [0, 1) that repeat for the same seed (mulberry32). Each named stream runs by itself: the faults of one room do not
 * depend on the requests for other rooms, so a concurrent run repeats too.
 */
function createDice(seed: number) {
  const states = new Map<string, number>()
  return (stream: string): number => {
    const before = states.get(stream) ?? createHash('sha256').update(`${seed}:${stream}`).digest().readInt32LE(0)
    const state = (before + 0x6d2b79f5) | 0
    states.set(stream, state)
    let t = Math.imul(state ^ (state >>> 15), 1 | state)
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296
  }
}

/** @returns the value as it is kept; undefined for one of another kind */
type Read = (value: unknown) => unknown

/** A yes or no is 1 or 0: always or never. */
const probability: Read = (value) =>
  typeof value === 'boolean' ? Number(value) : typeof value === 'number' && value >= 0 && value <= 1 ? value : undefined
const whole =
  (highest: number, lowest = 0): Read =>
  (value) =>
    Number.isSafeInteger(value) && Number(value) >= lowest && Number(value) <= highest ? value : undefined
const code = whole(Number.MAX_SAFE_INTEGER, 1)
const refusal: Read = (value) => {
  if (value === null) {
    return null
  }
  const { code: given, probability: share = 1, ...more } = isJsonObject(value) ? value : { code: value }
  const read = { code: code(given), probability: probability(share) }
  return Object.keys(more).length > 0 || Object.values(read).includes(undefined) ? undefined : read
}

const groups: Readonly<Record<'callbacks' | 'rest', Readonly<Record<string, Read>>>> = {
  callbacks: { drop: probability, duplicate: probability, shuffle: probability, delayMs: whole(600_000), retry: whole(10) },
  rest: {
    timeout: probability,
    acceptThenTimeout: probability,
    acceptWithoutEffect: probability,
    http502: probability,
    failWith: refusal,
    commands: (value) => (value === null || isStringArray(value) ? value : undefined),
  },
}
const topLevel = { seed: whole(Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER), ...groups.callbacks, ...groups.rest }

/**
 * Reads the body of `PUT /_sandbox/faults`. Names may stand in their group (`callbacks` or `callback`, `rest`) or at the
 * top; other faults are off.
 * @returns the settings, or what is wrong, by name
 */
export function parseFaultSettings(body: Record<string, unknown>): { settings: FaultSettings } | { errors: Record<string, string> } {
  const errors: Record<string, string> = {}
  const values = new Map<string, unknown>()
  const take = (from: unknown, readers: Readonly<Record<string, Read>>, group = '') => {
    if (!isJsonObject(from)) {
      return void (errors[group] = 'must be an object')
    }
    for (const [name, value] of Object.entries(from)) {
      const path = group === '' ? name : `${group}.${name}`
      const read = Object.hasOwn(readers, name) ? readers[name]!(value) : undefined
      if (!Object.hasOwn(readers, name)) {
        errors[path] = 'is not a known fault'
      } else if (read === undefined) {
        errors[path] = 'has no value of that kind'
      } else {
        values.set(name, read)
      }
    }
  }
  const { callback = {}, callbacks = callback, rest = {}, ...flat } = body
  take(callbacks, groups.callbacks, 'callbacks')
  take(rest, groups.rest, 'rest')
  take(flat, topLevel)
  const chosen = <Group extends object>(defaults: Group): Group =>
    Object.fromEntries(Object.entries(defaults).map(([name, value]) => [name, values.get(name) ?? value])) as Group
  if (Object.keys(errors).length > 0) {
    return { errors }
  }
  const { seed } = chosen({ seed: noFaults.seed })
  return { settings: { seed, callbacks: chosen(noFaults.callbacks), rest: chosen(noFaults.rest) } }
}
