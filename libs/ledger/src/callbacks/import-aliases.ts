import { LRUCache } from 'lru-cache'
import type { CallbackRemainder } from '../admission/erased-event-finder.js'
import type { RewriteJournal } from '../rewrite/rewrite-journal.js'
import { containsAccount, createWordReplacer } from '../stored-events/replace-word.js'

/** The batches of one import follow each other much sooner. */
const cacheOptions = { max: 100_000, ttl: 10 * 60_000, ttlAutopurge: true, updateAgeOnGet: true }

export const aliasPattern = /erased:\d+/g

/** Lists the strings in which two values of the same shape differ. A presence event has only some of its callback's `accounts`. */
const listDifferences = (stored: unknown, reported: unknown): readonly (readonly [stored: string, reported: string])[] => {
  if (typeof stored === 'string' && typeof reported === 'string') {
    return stored === reported ? [] : [[stored, reported]]
  }
  if (typeof stored !== 'object' || stored === null) {
    return []
  }
  const values = (reported ?? {}) as Readonly<Record<string, unknown>>
  return Object.entries(stored).flatMap(([key, value]) => (key === 'accounts' ? [] : listDifferences(value, values[key])))
}

/**
 * Gives each erased account one alias for all batches of an import, so that its rooms and transfers stay connected. If a line repeats an
 * erased event, it shows which alias the ledger already uses. Any other account gets a new one. The names stay in memory.
 */
export class ImportAliases {
  private readonly aliases = new LRUCache<string, string>(cacheOptions)
  private readonly accountsByAlias = new LRUCache<string, string>(cacheOptions)
  /** The aliases that this import has taken. Unlike those that it has learned, they are certain. */
  private readonly reserved = new LRUCache<string, true>(cacheOptions)
  /** For each room that is renamed, the accounts that are replaced in its ID. */
  readonly renamedRooms = new LRUCache<string, readonly string[]>(cacheOptions)

  constructor(private readonly journal: Pick<RewriteJournal, 'reserveAlias'>) {}

  /** @throws StoreUnavailableError */
  async get(account: string): Promise<string> {
    let alias = this.aliases.get(account)
    if (alias === undefined) {
      alias = await this.journal.reserveAlias()
      this.reserved.set(alias, true)
    }
    this.bind(account, alias)
    return alias
  }

  /** Returns the account's alias, if it has one so far. */
  find(account: string): string | undefined {
    return this.aliases.peek(account)
  }

  /** Returns the account that an alias stands for, if a line has shown it so far. */
  findAccount(alias: string): string | undefined {
    return this.accountsByAlias.get(alias)
  }

  /** True if the erased event has an alias that this import has given to an account which the callback does not have in its place. */
  belongsToAnother(erased: CallbackRemainder, callback: CallbackRemainder): boolean {
    return listDifferences(erased, callback).some(([stored, reported]) =>
      (stored.match(aliasPattern) ?? []).some((alias) => {
        const account = this.reserved.get(alias) && this.accountsByAlias.get(alias)
        return account !== undefined && !containsAccount(reported, account)
      }),
    )
  }

  /**
   * True if an alias in the erased event seems to stand for one account, while the callback has another, unlisted account in its place.
   * @param findAccounts Returns the erased accounts that occur in the texts.
   */
  isContested(
    erased: CallbackRemainder,
    callback: CallbackRemainder,
    findAccounts: (texts: readonly string[]) => readonly string[],
  ): boolean {
    return listDifferences(erased, callback).some(([stored, reported]) =>
      (stored.match(aliasPattern) ?? []).some((alias) => {
        const account = this.accountsByAlias.get(alias)
        return account !== undefined && !containsAccount(reported, account) && findAccounts([reported]).length === 0
      }),
    )
  }

  /** True if any account has an alias so far. */
  hasAny(): boolean {
    return this.accountsByAlias.size > 0
  }

  /**
   * Learns the aliases of a callback that fits an erased event. Returns false if this import has given such an alias to another
   * account, as when two hosts did the same at the same moment.
   * @param findAccounts Returns the erased accounts that occur in the texts.
   */
  learn(erased: CallbackRemainder, callback: CallbackRemainder, findAccounts: (texts: readonly string[]) => readonly string[]): boolean {
    const pairs = listDifferences(erased, callback).flatMap(([stored, reported]) =>
      findAccounts([reported]).flatMap((account) => {
        const alias = stored.match(aliasPattern)?.find((each) => createWordReplacer(account, each)(reported).text === stored)
        return alias === undefined ? [] : [{ account, alias, isInRoomId: reported === callback.roomId && stored === erased.roomId }]
      }),
    )
    const conflicts = pairs.filter(({ account, alias }) => (this.accountsByAlias.get(alias) ?? account) !== account)
    if (conflicts.length > 0) {
      return !conflicts.some(({ alias }) => this.reserved.get(alias))
    }
    for (const { account, alias, isInRoomId } of pairs) {
      this.bind(account, alias)
      // The room ID of an erased gift is masked even if that room keeps its name.
      if (isInRoomId && erased.data) {
        this.renamedRooms.set(callback.roomId, [account])
      }
    }
    return true
  }

  /** An account that was erased twice has two aliases. It keeps the first, except in the broadcasts that have the other. */
  private bind(account: string, alias: string): void {
    this.aliases.set(account, this.aliases.get(account) ?? alias)
    this.accountsByAlias.set(alias, account)
  }
}
