import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

/** A callback whose sender was checked. It names no room and no account: the file outlives what is erased. */
interface Arrival {
  readonly at: string
  readonly command: string | null
  /** Address of the client, determined with `TRUSTED_PROXIES`. */
  readonly sender: string
  readonly result: string
  /** From the vendor's time of the fact to the receipt; null where the callback brought no new fact, or no time. */
  readonly delayMs: number | null
}

/** The callbacks of one minute. */
interface Minute {
  /** Its begin. */
  readonly at: string
  results: { [result: string]: number }
  maxDelayMs: number | null
}

interface Kept {
  readonly minutes: Minute[]
  readonly recent: Arrival[]
}

const hourMs = 3_600_000
const maxRecent = 50
/** A crash loses the counts since. Milliseconds. */
const saveEveryMs = 5_000

const read = (file: string): Kept => {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Kept
  } catch {
    return { minutes: [], recent: [] }
  }
}

export type Arrivals = ReturnType<typeof openArrivals>

/** Counts the callbacks of the last hour by minute, and keeps the last of them, in a file: a restart loses neither. */
export const openArrivals = (file: string) => {
  const { minutes: kept, recent } = read(file)
  let minutes = kept
  let isSaved = true
  let timer: ReturnType<typeof setInterval> | undefined
  const ofLastHour = () => {
    const since = new Date(Date.now() - hourMs).toISOString()
    return minutes.filter(({ at }) => at > since)
  }
  const save = (): void => {
    if (isSaved) return
    isSaved = true
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
    writeFileSync(`${file}.draft`, JSON.stringify({ minutes, recent } satisfies Kept), { mode: 0o600 })
    renameSync(`${file}.draft`, file)
  }
  /** These figures are worth no failure: they are written again with the next callback. */
  const trySave = (): void => {
    try {
      save()
    } catch {
      isSaved = false
    }
  }
  return {
    add: (arrival: Arrival): void => {
      const at = `${arrival.at.slice(0, 16)}:00.000Z`
      let minute = minutes.at(-1)
      if (minute?.at !== at) {
        minute = { at, results: {}, maxDelayMs: null }
        minutes = [...ofLastHour(), minute]
      }
      const { result, delayMs } = arrival
      minute.results[result] = (minute.results[result] ?? 0) + 1
      if (delayMs !== null) minute.maxDelayMs = Math.max(delayMs, minute.maxDelayMs ?? 0)
      recent.unshift(arrival)
      recent.splice(maxRecent)
      isSaved = false
    },
    report: () => ({ minutes: ofLastHour(), recent }),
    start: (): void => void (timer = setInterval(trySave, saveEveryMs).unref()),
    stop: (): void => {
      clearInterval(timer)
      trySave()
    },
  }
}
