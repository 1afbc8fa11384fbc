import { describe, expect, it } from 'vitest'
import { writeCsv } from '../../src/export/index.js'
import { buildNumberedEvent, createFakeLedger, origin } from './support/export-fixture.js'

const csvOf = async (data: object, bom = false): Promise<string> => {
  const ledger = createFakeLedger([buildNumberedEvent(0, 'room-r', 0, { data: data as never })])
  const request = { filter: {}, checkpoint: { size: 1, origin, note: ledger.checkpoint() } }
  return (await Array.fromAsync(writeCsv(ledger, request, bom))).join('')
}

describe('csv', () => {
  it('given ids of digits, then they are texts in a spreadsheet, and numbers of the ledger stay numbers', async () => {
    const [head, row] = (await csvOf({ owner: '0042' })).split('\r\n').map((line) => line.split(','))
    expect([row![head!.indexOf('owner')], row![head!.indexOf('index')]]).toEqual(['"=""0042"""', '0'])
  })

  it('given that a byte order mark is wanted, then the file begins with it', async () => {
    expect(await csvOf({}, true)).toBe(`\ufeff${await csvOf({})}`)
  })
})
