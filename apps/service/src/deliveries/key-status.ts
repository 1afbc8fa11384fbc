import type { KeyStatus } from '#feed/deliveries'
import { readLoggedKeys } from '#ledger'
import type { ApiKeys } from '#platform'
import type { EventLog } from '#store'

/**
 * Returns the API keys that webhooks may depend on. A new keys file reaches the instances at different times, so the log decides, and this
 * instance's file counts only for a key that was never logged.
 * @throws StoreUnavailableError
 */
export const readKeyStatus = async (log: EventLog, apiKeys: ApiKeys | undefined): Promise<KeyStatus> => {
  const { keys, revocations } = await readLoggedKeys(log)
  const isUnlogged = ({ id }: { readonly id: string }): boolean => !revocations.has(id) && !keys.some((key) => key.id === id)
  return { keys: [...keys, ...(apiKeys?.list().filter(isUnlogged) ?? [])], revocations }
}
