import { SingleBar } from 'cli-progress'

/** Counts what is done; default 1. */
export type AdvanceProgress = (count?: number) => void

/** Does a part of the work and shows how far it is, from the first thing that is done. @param total undefined when it is not known */
export type RunWithProgress = <Result>(
  name: string,
  total: number | undefined,
  work: (advance: AdvanceProgress) => Promise<Result>,
) => Promise<Result>

const linesEveryMs = 5_000

/**
 * A bar on a terminal, a line now and then anywhere else. It is for standard error: standard output holds the result alone.
 * @param what is shown, and how many of what is counted make one of it
 */
export const createProgressReporter =
  (stream: NodeJS.WriteStream, what = 'events', size = 1): RunWithProgress =>
  async (name, total, work) => {
    const began = performance.now()
    const inAll = total === undefined ? undefined : Math.ceil(total / size)
    let bar: SingleBar | undefined
    let done: number | undefined
    let saidAt = began
    const shown = (): number => Math.ceil((done ?? 0) / size)
    const say = (): void => {
      saidAt = performance.now()
      const rate = Math.round((shown() * 1000) / Math.max(1, saidAt - began))
      stream.write(`${name}: ${shown()}${inAll === undefined ? '' : ` of ${inAll}`} ${what}, ${rate}/s\n`)
    }
    try {
      return await work((count = 1) => {
        done = (done ?? 0) + count
        if (stream.isTTY) {
          ;(bar ??= startBar(stream, name, what, inAll)).update(shown())
        } else if (performance.now() - saidAt >= linesEveryMs) {
          say()
        }
      })
    } finally {
      if (bar) {
        bar.stop()
      } else if (done !== undefined) {
        say()
      }
    }
  }

const startBar = (stream: NodeJS.WriteStream, name: string, what: string, total: number | undefined): SingleBar => {
  const counted = total === undefined ? `{value} ${what}` : `[{bar}] {percentage}% | {value} of {total} ${what} | {eta_formatted} left`
  // The terminal's wrapping stays as it is: Ctrl-C would leave the user without.
  const bar = new SingleBar({ stream, format: `${name.padEnd(20)} ${counted}`, etaBuffer: 500, barsize: 30, linewrap: true })
  bar.start(total ?? 0, 0)
  return bar
}
