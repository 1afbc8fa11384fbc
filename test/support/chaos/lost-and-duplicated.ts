import type { ChaosRunRecord } from './check-guarantees.js'

/** Counts the acknowledged callbacks and operations that are missing from the log, and those that appear more than once. */
export const countLostAndDuplicated = ({ log, asked, callbacks }: Pick<ChaosRunRecord, 'log' | 'asked' | 'callbacks'>) => {
  const written = new Map<string, number>()
  for (const { type, data, metadata } of log) {
    const { body } = (metadata['callback'] ?? {}) as { readonly body?: string }
    const of = type.endsWith('Requested') ? String(data['operationId']) : body
    if (of !== undefined) {
      written.set(of, (written.get(of) ?? 0) + 1)
    }
  }
  const promised = new Set([
    ...callbacks.flatMap(({ status, body }) => (status === 200 ? body : [])),
    ...asked.flatMap(({ operationId }) => operationId ?? []),
  ])
  return {
    lost: [...promised].filter((one) => !written.has(one)).length,
    doubled: [...written.values()].filter((times) => times > 1).length,
  }
}
