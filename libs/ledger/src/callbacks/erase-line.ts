import type { ParsedCallback } from '#live-engine'
import type { RecordedEvent } from '#store'
import { deriveId } from '../common/envelope.js'
import { mapEventFields, type FieldMapper } from '../stored-events/event-fields.js'
import { toBotAccount } from '../stored-events/named-accounts.js'
import { createWordReplacer } from '../stored-events/replace-word.js'
import { removeBodies } from '../stored-events/stored-callback.js'
import type { StorableLine } from './screen-import.js'

/** The erased accounts that a line has, by where it has them. */
export interface AccountsOfLine {
  readonly named: readonly string[]
  /** Only those that are to be replaced. */
  readonly inText: readonly string[]
  readonly inRoomId: readonly string[]
  /** True if only erased accounts have owned the line's broadcast. */
  readonly isOfSoleOwner?: boolean
}

export const replaceAccounts = (text: string, accounts: readonly string[], aliases: ReadonlyMap<string, string>): string =>
  // One account can contain another, as `ann_lee` contains `ann`.
  accounts
    .toSorted((a, b) => b.length - a.length)
    .reduce((rest, account) => createWordReplacer(account, aliases.get(account)!)(rest).text, text)

/** Returns a fact or an on-air report as an erasure would have left it. Nothing in it derives from the accounts. */
export const eraseLine = (
  { write, candidate }: StorableLine,
  { named, inText, inRoomId, isOfSoleOwner }: AccountsOfLine,
  aliases: ReadonlyMap<string, string>,
): ParsedCallback => {
  const replaceAll = (text: string, accounts: readonly string[]): string => replaceAccounts(text, accounts, aliases)
  const namedAliases = new Map(
    named.flatMap((account): [string, string][] => [
      [account, aliases.get(account)!],
      [toBotAccount(account), toBotAccount(aliases.get(account)!)],
    ]),
  )
  const eraseField: FieldMapper = (value, kind) => {
    switch (kind) {
      case 'account':
        return namedAliases.get(value) ?? value
      case 'room':
        return replaceAll(value, inRoomId)
      case 'appearance':
        return named.length > 0 || isOfSoleOwner ? null : replaceAll(value, inText)
      case 'free-text':
        return named.length > 0 ? null : replaceAll(value, inText)
      case 'text':
        return replaceAll(value, inText)
      default:
        return value
    }
  }
  const { type } = candidate
  const event = mapEventFields({ ...candidate, metadata: { ...candidate.metadata, source: 'callback' } }, eraseField) as RecordedEvent
  const { data, metadata } = removeBodies(event, { removesAddresses: named.length > 0, replaceInRoomId: (roomId) => roomId })
  const { actor, callback, occurredAt, claimedAt } = metadata
  const id = deriveId('erased line', JSON.stringify([type, data, actor, claimedAt ?? occurredAt]))
  if (write.kind === 'fact') {
    const { formerId: _formerId, ...fact } = write.fact
    return { kind: 'fact', fact: { ...fact, id, fact: { type, data }, actor, callback } } as unknown as ParsedCallback
  }
  const report = 'onAir' in write && write.onAir
  return {
    kind: 'ignored',
    command: type,
    onAir: { ...report, data, actor, ...(callback !== undefined && { id, callback }) },
  } as unknown as ParsedCallback
}
