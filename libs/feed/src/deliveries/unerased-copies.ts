import type { ConsumerStore, ConsumerRegistration } from '#feed'

const isNotTold = ({ types }: ConsumerRegistration): boolean => types !== undefined && !types.includes('SubjectErased')

interface Readers {
  readonly consumers: Pick<ConsumerStore, 'list'>
  readonly webhooks: Pick<ConsumerStore, 'list'>
  /** The store keeps what it was given until it is migrated. */
  readonly keepsOriginals: boolean
}

/** Lists copies that an erasure cannot reach, as sentences for the operator. @throws StoreUnavailable */
export const listUnerasedCopies = async ({ consumers, webhooks, keepsOriginals }: Readers): Promise<readonly string[]> => {
  const [listed, pushedTo] = await Promise.all([consumers.list(), webhooks.list()])
  const readers = [
    ...listed.filter(isNotTold).map(({ name }) => `consumer ${name}`),
    ...pushedTo.filter(isNotTold).map(({ name }) => `webhook ${name}`),
  ]
  return [
    'Backups made before still hold the account: delete them, or erase it again after you restore one.',
    ...(keepsOriginals
      ? [
          'EventStoreDB still has the account on its disk. `room-ledger migrate` into a new store leaves it behind; then delete the old one.',
        ]
      : []),
    ...readers.map((reader) => `The ${reader} is not told, because its types leave out SubjectErased: its copies must be deleted by hand.`),
  ]
}
