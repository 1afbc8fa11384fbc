import { afterAll, beforeAll } from 'vitest'
import { startDouble, type Double } from '../../../../test/double/index.js'

/** A server to run tests against. Its URL is not available until the tests start running. */
export interface EsdbTestServer {
  readonly name: string
  /** Registers the hooks that start and stop the server. Call it inside a `describe` block. */
  use(): { readonly url: string }
}

const realServerUrl = process.env['TEST_EVENTSTORE_URL']

const double: EsdbTestServer = {
  name: 'the protocol double',
  use: () => {
    let runningDouble: Double | undefined
    beforeAll(async () => void (runningDouble = await startDouble()))
    afterAll(() => runningDouble?.close())
    return {
      get url() {
        return runningDouble!.url
      },
    }
  },
}

/** Always includes the protocol double. Includes a real server too if `TEST_EVENTSTORE_URL` is set. */
export const esdbTestServers: readonly EsdbTestServer[] = [
  double,
  ...(realServerUrl ? [{ name: 'a real EventStoreDB', use: () => ({ url: realServerUrl }) }] : []),
]

/** Prints whether the tests ran against a real EventStoreDB or only against the double. */
export const logTestedServers = (suiteName: string): void =>
  console.log(
    realServerUrl
      ? `${suiteName}: ran on the protocol double and on the real EventStoreDB that TEST_EVENTSTORE_URL names`
      : `${suiteName}: ran on the protocol double only. No real EventStoreDB took part: TEST_EVENTSTORE_URL is not set`,
  )
