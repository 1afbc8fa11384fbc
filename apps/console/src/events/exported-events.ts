import { fetchFromService } from '../api/client.js'
import type { DescribedEvent } from './describe-event.js'

/** The fields of an exported event that the console uses. */
export interface ExportedEvent {
  readonly id: string
  readonly stream: string
  readonly type: string
  readonly data: DescribedEvent['data'] & { readonly eventId?: string; readonly note?: string | null }
  readonly metadata: Pick<DescribedEvent, 'actor' | 'source' | 'timeSource' | 'operationId'> & {
    readonly occurredAt?: string
    readonly recordedAt: string
  }
}

/** The maximum number of events shown. The export contains all of them. */
export const maxShownEvents = 200

/** Reads the first `maxShownEvents` events of a streaming export, then cancels the download. */
export const fetchFirstEvents = async (url: string, signal: AbortSignal): Promise<readonly ExportedEvent[]> => {
  const response = await fetchFromService(url, { signal })
  if (!response.ok) {
    throw await response.json()
  }
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
  const events: ExportedEvent[] = []
  let partialLine = ''
  for (let chunk = await reader.read(); !chunk.done && events.length < maxShownEvents; chunk = await reader.read()) {
    const lines = (partialLine + chunk.value).split('\n')
    partialLine = lines.pop()!
    const contents = lines.map((line): ExportedEvent | undefined => JSON.parse(line).content).filter((event) => event !== undefined)
    // Every export includes the ledger's restore and erasure records, whatever its filter.
    events.push(...contents.filter(({ stream }) => stream !== 'restores' && stream !== 'erasures'))
  }
  await reader.cancel()
  return events.slice(0, maxShownEvents)
}
