// A program that was written for the client of 0.11.0, in which these three lists had no CSV. It must keep compiling. Do not edit it.
import {
  createLedgerClient,
  type LedgerClient,
  type OperationParams,
  type OperationResult,
  type Schemas,
  type operations,
} from '../../libs/client/src/index.js'

export const runProgram = async (url: string, apiKey: string): Promise<string[]> => {
  const ledger = createLedgerClient({ url, apiKey })
  const lines: string[] = []
  const print = (label: string, items: readonly { readonly kind: string }[]) =>
    lines.push(`${label}: ${items.map(({ kind }) => kind).join()}`)

  const page: Schemas['PageOfOperations'] = await ledger.listOperations()
  print('operations', page.items)
  print('room', (await ledger.listRoomOperations({ roomId: 'hall', since: new Date(0) })).items)
  const { items: anomalies, total }: OperationResult<'listAnomalies'> = await ledger.listAnomalies({ kind: 'owner-gap' })
  print(`anomalies ${total?.['owner-gap']}`, anomalies)

  // Parameters in variables.
  const filter: OperationParams<'listOperations'> = { status: 'confirmed', limit: 1 }
  const roomFilter: Parameters<LedgerClient['listRoomOperations']>[0] = { roomId: 'hall', limit: 1 }
  const anomalyFilter: NonNullable<operations['listAnomalies']['parameters']['query']> = { kind: 'owner-gap' }
  print('filtered', [...(await ledger.listOperations(filter)).items, ...(await ledger.listAnomalies(anomalyFilter)).items])
  print('paginated', await Array.fromAsync(ledger.paginate('listOperations', filter)))
  print('paginated anomalies', await Array.fromAsync(ledger.paginate('listAnomalies', anomalyFilter)))
  for await (const { items } of ledger.pages('listRoomOperations', roomFilter)) {
    print('page', items)
  }

  // A filter of the type `any`.
  const saved = JSON.parse('{"limit":1}')
  const savedPages = [
    await ledger.listOperations(saved),
    await ledger.listRoomOperations({ ...saved, roomId: 'hall' }),
    await ledger.listAnomalies({ ...saved }),
  ]
  if (savedPages.some(({ items }) => items.length > 1)) {
    throw new Error('A saved filter was ignored.')
  }

  // Methods as values.
  const callLater = <Params, Result>(method: (params: Params) => Promise<Result>, params: Params): Promise<Result> => method(params)
  const latePage: Awaited<ReturnType<typeof ledger.listOperations>> = await callLater(ledger.listOperations, { limit: 1 })
  print('passed on', latePage.items)

  // A test double and a wrapper.
  const double: Pick<LedgerClient, 'listOperations' | 'listAnomalies'> = {
    listOperations: async () => page,
    listAnomalies: async () => ({ items: [], nextCursor: null }),
  }
  const wrapper: LedgerClient = {
    ...ledger,
    listRoomOperations: (params, options) => ledger.listRoomOperations({ ...params, limit: 1 }, options),
  }
  print('replaced', [...(await double.listOperations()).items, ...(await wrapper.listRoomOperations({ roomId: 'hall' })).items])

  const { data } = await ledger.http.GET('/v1/operations', { params: { query: { limit: 1 } } })
  print('http', data?.items ?? [])
  return lines
}
