import { LRUCache } from 'lru-cache'
import { yieldIfBusy } from '#async'
import { maxVendorClockLeadMs, onAirStreamPrefix, roomStreamPrefix } from '#room'
import { isForeignEvent, type EventLog } from '#store'
import type { AliasEntry } from '../rewrite/journal-entries.js'
import type { RewriteJournal } from '../rewrite/rewrite-journal.js'
import { listEventFields } from '../stored-events/event-fields.js'
import { toBotAccount } from '../stored-events/named-accounts.js'

interface Scan {
  /** The accounts that are searched for, by their own IDs and those of their bots. */
  readonly accountsByName: ReadonlyMap<string, string>
  /** The position of the first event that names an account. */
  readonly firstPositions: Map<string, bigint>
  position: bigint
}

/** An erased account that a line has, and the time of that line in Unix milliseconds. */
export interface Appearance {
  readonly account: string
  readonly time: number
}

const getStartTime = (entry: AliasEntry | undefined): number => (entry ? Date.parse(entry.requestedAt) : Infinity)

/**
 * Finds the erased accounts that have come back. What they did after their erasure is new data. Under an alias, it would appear beside their
 * name, and reveal whose alias that is. A line's date alone does not show a return, because the ledger may have lost the account's erasure.
 * Serialize the calls.
 */
export class ReturnedAccounts {
  private readonly scans = new LRUCache<'scan', Scan>({ max: 1, ttl: 10 * 60_000, ttlAutopurge: true, updateAgeOnGet: true })

  constructor(
    private readonly log: EventLog,
    private readonly journal: Pick<RewriteJournal, 'listAliases' | 'listRunning'>,
    private readonly findAlias: (account: string) => string | undefined,
  ) {
    log.invalidation.subscribe(() => this.scans.clear())
  }

  /**
   * Returns a function that says whether an appearance is certainly later than the account's erasure.
   * @param accounts All erased accounts of the import, so that the log is read only once.
   * @param latestTime The time of the latest line that will be checked.
   * @throws StoreUnavailableError
   */
  async load(accounts: readonly string[], latestTime: number): Promise<(appearance: Appearance) => boolean> {
    const entries = await this.journal.listAliases()
    if (latestTime <= getStartTime(entries[0])) {
      return () => false
    }
    const runningAccounts = new Set((await this.journal.listRunning()).map(({ account }) => account))
    const { firstPositions } = await this.scan(accounts, entries[0]!.position)
    const erasures = entries.filter(({ isImport }) => !isImport)
    return ({ account, time }) => {
      // An erasure removes the name from all earlier events, so the account's erasure precedes the first event that still has it.
      const firstPosition = firstPositions.get(account) ?? -1n
      const lastBeforeReturn = entries.findLast(({ position }) => position < firstPosition)
      // The account may have been erased again since the erasure that its alias shows. A fast clock must not bring its name back.
      const alias = this.findAlias(account)
      const lastErasure = erasures.some((erasure) => erasure.alias === alias) ? erasures.at(-1) : undefined
      return (
        !runningAccounts.has(account) && time > Math.min(getStartTime(lastBeforeReturn), getStartTime(lastErasure) + maxVendorClockLeadMs)
      )
    }
  }

  private async scan(accounts: readonly string[], start: bigint): Promise<Scan> {
    const cached = this.scans.get('scan')
    const scan = cached && accounts.every((account) => cached.accountsByName.has(account)) ? cached : createScan(accounts, start)
    this.scans.set('scan', scan)
    for await (const event of this.log.readAll({ after: scan.position, prefixes: [roomStreamPrefix, onAirStreamPrefix] })) {
      for (const { kind, value } of isForeignEvent(event) ? [] : listEventFields(event)) {
        const account = kind === 'account' ? scan.accountsByName.get(value) : undefined
        if (account !== undefined) {
          scan.firstPositions.getOrInsert(account, event.position)
        }
      }
      scan.position = event.position
      await yieldIfBusy()
    }
    return scan
  }
}

const createScan = (accounts: readonly string[], position: bigint): Scan => ({
  accountsByName: new Map(accounts.flatMap((account) => [account, toBotAccount(account)].map((name) => [name, account] as const))),
  firstPositions: new Map(),
  position,
})
