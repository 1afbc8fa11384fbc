import type { ChaosRunRecord } from '../checks/check-guarantees.js'

/** Counts the acknowledged callbacks and operations that are missing from the log, and those that appear more than once. */
export const countLostAndDuplicated = ({ log, commands, callbacks }: Pick<ChaosRunRecord, 'log' | 'commands' | 'callbacks'>) => {
  const storedCounts = new Map<string, number>()
  for (const { type, data, metadata } of log) {
    const { body } = (metadata['callback'] ?? {}) as { readonly body?: string }
    const key = type.endsWith('Requested') ? String(data['operationId']) : body
    if (key !== undefined) {
      storedCounts.set(key, (storedCounts.get(key) ?? 0) + 1)
    }
  }
  const acknowledged = new Set([
    ...callbacks.flatMap(({ status, body }) => (status === 200 ? body : [])),
    ...commands.flatMap(({ operationId }) => operationId ?? []),
  ])
  return {
    lost: [...acknowledged].filter((key) => !storedCounts.has(key)).length,
    duplicated: [...storedCounts.values()].filter((count) => count > 1).length,
  }
}
