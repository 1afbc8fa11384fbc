import { createLiveEngine, getRemedyForVendorCode, getSeatListCommand, restCommands } from '#live-engine'
import { registerCounter, LOGGER, provide } from '#platform'
import { Clock } from './clock.js'
import { LIVE_ENGINE, SETTINGS, TRACING } from './tokens.js'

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

export const liveEngineProvider = provide(
  LIVE_ENGINE,
  { settings: SETTINGS, tracing: TRACING, clock: Clock, logger: LOGGER },
  ({ settings, tracing, clock, logger }) => {
    // Prometheus sees a counter's first increment only if it has scraped the zero before.
    for (const api of [...Object.values(restCommands), getSeatListCommand]) {
      vendorCalls.inc({ api, outcome: 'configuration' }, 0)
      vendorCalls.inc({ api, outcome: 'throttled' }, 0)
    }
    return createLiveEngine({
      ...settings.live,
      vendorClock: clock.vendor,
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
)
