import type { Provider } from '@nestjs/common'
import { createLiveEngine, getRemedyForVendorCode, getSeatListCommand, restCommands, type LiveEngineClient } from '#live-engine'
import { registerCounter, LOGGER, type Logger, type Settings } from '#platform'
import { LIVE_ENGINE, SETTINGS, TRACING } from './tokens.js'
import type { Tracing } from './tracing/tracing.js'

const vendorCalls = registerCounter(
  'room_ledger_vendor_calls_total',
  'Calls to the vendor, including retries, by API and outcome (ok, refused, throttled, configuration, unknown)',
  ['api', 'outcome'],
)

const unsentVendorCalls = registerCounter(
  'room_ledger_vendor_calls_held_total',
  'Vendor calls that were not sent, by API and cause. The cause is `busy` if the queue was full, or `away` if the vendor was unreachable',
  ['api', 'cause'],
)

export const countVendorCall = (api: string, outcome: string): void => vendorCalls.inc({ api, outcome })

export const liveEngineProvider: Provider<LiveEngineClient> = {
  provide: LIVE_ENGINE,
  inject: [SETTINGS, TRACING, LOGGER],
  useFactory: (settings: Settings, tracing: Tracing | undefined, logger: Logger) => {
    // Prometheus sees a counter's first increment only if it has scraped the zero before.
    for (const api of [...Object.values(restCommands), getSeatListCommand]) {
      vendorCalls.inc({ api, outcome: 'configuration' }, 0)
      vendorCalls.inc({ api, outcome: 'throttled' }, 0)
    }
    return createLiveEngine({
      ...settings.live,
      onAttempt: (api, outcome, durationMs) => {
        countVendorCall(api, outcome)
        tracing?.recordVendorCall(api, outcome, durationMs)
      },
      onNotSent: (api, cause) => unsentVendorCalls.inc({ api, cause }),
      onConfigurationFault: ({ command, errorCode, errorInfo }) => {
        const remedy = getRemedyForVendorCode(errorCode) ?? 'run room-ledger doctor for details'
        logger.error(
          { context: 'vendor', api: command, errorCode, errorInfo },
          `The vendor rejected ${command} with ${errorCode}: ${remedy}`,
        )
      },
    })
  },
}
