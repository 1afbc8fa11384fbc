import { describe, expect, it } from 'vitest'
import { writeCsv } from '../../src/export/index.js'
import { buildNumberedEvent, createFakeLedger, origin } from './support/export-fixture.js'

const exportCsv = async (data: object, bom = false): Promise<string> => {
  const ledger = createFakeLedger([buildNumberedEvent(0, 'room-r', 0, { data: data as never })])
  const request = { filter: {}, checkpoint: { size: 1, origin, note: ledger.checkpoint() } }
  return (await Array.fromAsync(writeCsv(ledger, request, bom))).join('')
}

describe('a CSV export', () => {
  it('formats numeric IDs so that spreadsheets treat them as text, but leaves other numbers unchanged', async () => {
    const [header, row] = (await exportCsv({ owner: '0042' })).split('\r\n').map((line) => line.split(','))
    expect([row![header!.indexOf('owner')], row![header!.indexOf('index')]]).toEqual(['"=""0042"""', '0'])
  })

  it('starts with a byte order mark if requested', async () => {
    expect(await exportCsv({}, true)).toBe(`\ufeff${await exportCsv({})}`)
  })
})
