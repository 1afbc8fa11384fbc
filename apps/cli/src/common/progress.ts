import { SingleBar } from 'cli-progress'

/** Reports that more items are done. `count` defaults to 1. */
export type ProgressCallback = (count?: number) => void

/**
 * Runs one step of a command and shows its progress, starting with the first completed item.
 * @param total the number of items, or undefined if it is unknown
 */
export type ProgressRunner = <Result>(
  name: string,
  total: number | undefined,
  work: (advance: ProgressCallback) => Promise<Result>,
) => Promise<Result>

const lineIntervalMs = 5_000

/**
 * Shows a progress bar on a terminal, and otherwise prints a line periodically. Pass standard error, because standard output is
 * reserved for results.
 * @param unit the unit to display
 * @param unitSize how many counted items make up one unit, such as 1024 for kB
 */
export const createProgressReporter =
  (stream: NodeJS.WriteStream, unit = 'events', unitSize = 1): ProgressRunner =>
  async (name, total, work) => {
    const startedAt = performance.now()
    const totalUnits = total === undefined ? undefined : Math.ceil(total / unitSize)
    let bar: SingleBar | undefined
    let done: number | undefined
    let lastPrintedAt = startedAt
    const getDoneUnits = (): number => Math.ceil((done ?? 0) / unitSize)
    const printLine = (): void => {
      lastPrintedAt = performance.now()
      const exactRate = (getDoneUnits() * 1000) / Math.max(1, lastPrintedAt - startedAt)
      const rate = exactRate < 1 ? Number(exactRate.toPrecision(1)) : Math.round(exactRate)
      stream.write(`${name}: ${getDoneUnits()}${totalUnits === undefined ? '' : ` of ${totalUnits}`} ${unit}, ${rate}/s\n`)
    }
    try {
      return await work((count = 1) => {
        done = (done ?? 0) + count
        if (stream.isTTY) {
          bar ??= startBar(stream, name, unit, totalUnits)
          bar.update(getDoneUnits())
        } else if (performance.now() - lastPrintedAt >= lineIntervalMs) {
          printLine()
        }
      })
    } finally {
      if (bar) {
        bar.stop()
      } else if (done !== undefined) {
        printLine()
      }
    }
  }

const startBar = (stream: NodeJS.WriteStream, name: string, unit: string, total: number | undefined): SingleBar => {
  const counterFormat =
    total === undefined ? `{value} ${unit}` : `[{bar}] {percentage}% | {value} of {total} ${unit} | {eta_formatted} left`
  // Leave line wrapping enabled. If the bar disabled it, Ctrl-C would leave the terminal in that state.
  const bar = new SingleBar({ stream, format: `${name.padEnd(20)} ${counterFormat}`, etaBuffer: 500, barsize: 30, linewrap: true })
  bar.start(total ?? 0, 0)
  return bar
}

/** Shows progress only on a terminal, for a command whose standard error a scheduler reports as a warning. */
export const runWithTerminalProgress: ProgressRunner = (name, total, work) =>
  process.stderr.isTTY ? createProgressReporter(process.stderr)(name, total, work) : work(() => undefined)
