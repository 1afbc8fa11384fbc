import { afterAll, beforeAll } from 'vitest'
import { startDouble, type Double } from '../../../../test/double/index.js'

/** A server to run tests against. Its URL is available only once the tests are running. */
export interface EsdbTestServer {
  readonly name: string
  /** Registers the hooks that start and stop the server. Call it inside a `describe` block. */
  use(): { readonly url: string }
}

const real = process.env['TEST_EVENTSTORE_URL']

const double: EsdbTestServer = {
  name: 'the protocol double',
  use: () => {
    let started: Double | undefined
    beforeAll(async () => void (started = await startDouble()))
    afterAll(() => started?.close())
    return {
      get url() {
        return started!.url
      },
    }
  },
}

/** Always includes the protocol double. Includes a real server too if `TEST_EVENTSTORE_URL` is set. */
export const esdbTestServers: readonly EsdbTestServer[] = [
  double,
  ...(real ? [{ name: 'a real EventStoreDB', use: () => ({ url: real }) }] : []),
]

/** Prints whether the tests ran against a real EventStoreDB or only against the double. */
export const logTestedServers = (what: string): void =>
  console.log(
    real
      ? `${what}: ran on the protocol double and on the real EventStoreDB that TEST_EVENTSTORE_URL names`
      : `${what}: ran on the protocol double only. No real EventStoreDB took part: TEST_EVENTSTORE_URL is not set`,
  )
