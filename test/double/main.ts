import { parseArgs } from 'node:util'
import { startDouble } from './start-double.js'

/**
 * Runs a double in its own process, so that several services can share it. It prints its connection string and runs until it
 * receives SIGINT or SIGTERM. All data is lost on exit.
 *
 * @example
 * node -C source --import ./test/support/programs/run-typescript.mjs test/double/main.ts --port 2113
 */
const { values } = parseArgs({ options: { port: { type: 'string', default: '0' } } })
const double = await startDouble({ port: Number(values.port) })
console.log(double.url)
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void double.close())
}
