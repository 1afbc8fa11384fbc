import * as fc from 'fast-check'
import type { OnAirEvent, OnAirReport } from '../../src/index.js'

const account = fc.constantFrom('anna', 'ben', 'eve')
const seats = fc.uniqueArray(fc.record({ index: fc.nat(2), account: fc.option(account, { freq: 3 }) }), {
  selector: ({ index }) => index,
  minLength: 1,
})
const report = fc.oneof(
  { weight: 3, arbitrary: seats.map((list): OnAirReport => ({ type: 'SeatsChanged', data: { roomId: 'r', seats: list } })) },
  {
    weight: 2,
    arbitrary: fc
      .tuple(fc.uniqueArray(account, { minLength: 1 }), fc.constantFrom('Enter', 'Leave', 'HeartbeatInterrupt', 'HeartbeatRecover'))
      .map(([accounts, cause]): OnAirReport => {
        const online = cause === 'Enter' || cause === 'HeartbeatRecover'
        return { type: 'PresenceChanged', data: { roomId: 'r', accounts, online, cause } }
      }),
  },
)

/**
 * Generates the on-air events of one room, in no particular order. Some share a millisecond, and some come from reconciliation.
 * @param times Unix milliseconds
 */
export const arbitraryOnAirEvents = (times: fc.Arbitrary<number>): fc.Arbitrary<OnAirEvent[]> =>
  fc.array(fc.tuple(report, times, times, fc.nat(9)), { maxLength: 14, size: 'max' }).map((generated) =>
    generated.map(([event, time, otherTime, kind], index) => {
      const occurredAt = new Date(time).toISOString()
      const isFromCheck = event.type === 'SeatsChanged' && kind < 3
      const metadata = {
        occurredAt,
        recordedAt: occurredAt,
        source: isFromCheck ? ('reconciliation' as const) : ('callback' as const),
        ...(isFromCheck && otherTime < time && { occurredAfter: new Date(otherTime).toISOString() }),
      }
      return { ...event, id: `air${String(index).padStart(2, '0')}`, metadata }
    }),
  )
