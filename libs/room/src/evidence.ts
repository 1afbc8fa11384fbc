/**
 * Compares a command with facts and looks at the vendor: which of the requested fields are as asked, which are otherwise, and what else
 * explains the difference.
 */
import type { Fact, OperationKind, OperationParameters, RecordedFact, RoomInfo } from './events.js'
import { withPlausibleTime, getReportedInfo, getReportedOwners } from './timeline.js'

export interface RequestedChange {
  readonly kind: OperationKind
  readonly parameters: OperationParameters
}

/** A room as a look at the vendor shows it, or as the ledger has it. Absent: not said. */
export interface ObservedRoom {
  readonly exists: boolean
  readonly owner?: string | null
  readonly info?: RoomInfo
}

/** Names of what an operation asked for, as they appear in facts. */
export const getRequestedFields = ({ kind, parameters }: RequestedChange): readonly string[] =>
  kind === 'destroy-room' ? ['destroyed'] : Object.keys(parameters).filter((field) => field !== 'seatTemplate')

/**
 * The parameters that the vendor's room must match. The vendor documents `maxSeatCount` only for audio templates, so a different seat
 * count in a video room does not mean that the create failed.
 */
export const getBindingParameters = (parameters: OperationParameters): OperationParameters => {
  const { maxSeatCount: _, ...withoutSeatCount } = parameters
  return parameters.seatTemplate?.startsWith('Video') ? withoutSeatCount : parameters
}

/** The requested fields that a fact shows to be as asked. */
export const getFieldsConfirmedBy = ({ kind, parameters }: RequestedChange, fact: Fact): readonly string[] => {
  const { newOwner, owner, ...info } = parameters
  if (fact.type === 'RoomDestroyed') {
    return kind === 'destroy-room' ? ['destroyed'] : []
  }
  const { to, exists } = getReportedOwners(fact)
  return [
    ...getMatchingFields(info, getReportedInfo(fact)),
    ...(owner !== undefined && owner === to && fact.type !== 'OwnerChanged' ? ['owner'] : []),
    ...(newOwner !== undefined && newOwner === to ? ['newOwner'] : []),
    ...(kind === 'destroy-room' && exists === false ? ['destroyed'] : []),
  ]
}

/** Fields of `asked` that `said` carries with the same value. */
export const getMatchingFields = (asked: RoomInfo, said: RoomInfo): readonly string[] =>
  getSharedFields(asked, said).filter((field) => isSameValue(asked[field], said[field]))

/** Fields of `asked` that `said` carries, with whatever value. */
export const getSharedFields = (asked: RoomInfo, said: RoomInfo): readonly (keyof RoomInfo)[] =>
  (Object.keys(asked) as (keyof RoomInfo)[]).filter((field) => said[field] !== undefined)

/** Values are scalars or short lists of integers. */
export const isSameValue = (a: unknown, b: unknown): boolean =>
  Array.isArray(a) && Array.isArray(b) ? a.length === b.length && a.every((value, i) => value === b[i]) : a === b

/**
 * A finding about an operation.
 * - `as-asked`: `field` (a requested one, `created` or `destroyed`) was as asked.
 * - `former-value`: the vendor named `value` as the one that `field` had before.
 * - `life-ended`: the life that a create, an update or a change of owner was about was over.
 * - `end-reported`: a callback said so.
 */
interface Finding {
  readonly kind: 'as-asked' | 'former-value' | 'life-ended' | 'end-reported'
  readonly field?: string
  readonly value?: unknown
}

/**
 * Findings from facts that answer no request, or another one. Each has its earliest time (RFC 3339) since the request, and they are sorted,
 * so the order of arrival leaves no trace.
 */
export type OperationEvidence = readonly (Finding & { readonly at: string })[]

const asAsked = (field: string): Finding => ({ kind: 'as-asked', field })
const lifeEnded: Finding = { kind: 'life-ended' }
const endReported: Finding = { kind: 'end-reported' }

interface Awaited extends RequestedChange {
  readonly requestedAt: string
  /** Fields that facts which answer it have shown to be as asked: whatever they are now, that was done. */
  readonly seen: readonly string[]
  readonly evidence?: OperationEvidence
}

/** Takes a fact into account that was recorded after the request and does not carry its id. */
export const addEvidenceFromFact = <Operation extends Awaited>(operation: Operation, fact: RecordedFact): Operation => {
  // A look that finds a room gone is recorded itself, beside the ledger's conclusion.
  if (fact.metadata.source === 'reconciliation' && fact.type !== 'RoomObserved') {
    return operation
  }
  const { occurredAt, timeSource } = withPlausibleTime(fact.metadata)
  // A fact whose time is only that of its receipt may well be older than the request.
  const isLater = occurredAt > operation.requestedAt && timeSource !== 'received'
  return isLater ? withEvidence(operation, evidenceIn(operation, fact), occurredAt) : operation
}

/**
 * Takes the vendor's OK to a later command into account: the vendor changes and destroys no room that does not exist, and creates
 * none whose id is taken.
 * @param at when the OK was recorded; RFC 3339
 */
export const addEvidenceFromAcceptance = <Operation extends Awaited>(operation: Operation, later: OperationKind, at: string): Operation => {
  if (operation.kind === 'destroy-room') {
    return withEvidence(operation, later === 'create-room' ? [asAsked('destroyed')] : [], at)
  }
  return withEvidence(operation, operation.kind === 'create-room' && later !== 'create-room' ? [asAsked('created')] : [], at)
}

const identityOf = ({ kind, field, value }: Finding): string => JSON.stringify([kind, field, value])

/** The earliest time of a finding; undefined if there is no such evidence. */
const timeOf = ({ evidence }: Awaited, finding: Finding): string | undefined =>
  evidence?.find((one) => identityOf(one) === identityOf(finding))?.at

const withEvidence = <Operation extends Awaited>(operation: Operation, findings: readonly Finding[], at: string): Operation => {
  const news = findings.filter((finding) => {
    const known = timeOf(operation, finding)
    return known === undefined || at < known
  })
  if (news.length === 0) {
    return operation
  }
  const all = [...(operation.evidence ?? []), ...news.map((finding) => ({ ...finding, at }))]
  const distinct = new Map(all.map((one) => [identityOf(one), one]))
  return { ...operation, evidence: [...distinct.keys()].toSorted().map((identity) => distinct.get(identity)!) }
}

const evidenceIn = (operation: Awaited, fact: RecordedFact): readonly Finding[] => {
  const isGone = fact.type === 'RoomDestroyed' || (fact.type === 'RoomObserved' && !fact.data.exists)
  // The vendor gives out an id again only when its room is gone, also where no callback reported the destroy.
  if (operation.kind === 'destroy-room') {
    return isGone || fact.type === 'RoomCreated' ? [asAsked('destroyed')] : []
  }
  if (fact.type === 'RoomCreated' && !isCreateOf(operation, fact.data)) {
    return [lifeEnded, endReported]
  }
  const findings = [...(isGone ? [lifeEnded] : []), ...(fact.type === 'RoomDestroyed' ? [endReported] : []), ...valuesIn(operation, fact)]
  if (operation.kind !== 'create-room') {
    return findings
  }
  const wasThere = fact.type === 'RoomObserved' && isGone ? [] : ['created']
  // A value that was set since the create may have been as asked before: its present value contradicts nothing.
  const setSince = fact.type === 'RoomUpdated' ? getSharedFields(operation.parameters, fact.data.info) : []
  return [...findings, ...[...wasThere, ...setSince].map(asAsked)]
}

/** True if a room was created as the operation asked; else it is another life, with nothing of this operation in it. */
const isCreateOf = (operation: Awaited, { owner, info }: Omit<ObservedRoom, 'exists'>): boolean =>
  operation.kind === 'create-room' && fieldsOtherwise({ ...operation, seen: [] }, { exists: true, owner, info }).length === 0

/** The requested values that a fact shows, and other values that it names as the former ones. */
const valuesIn = (operation: Awaited, fact: RecordedFact): readonly Finding[] => {
  const { from, to } = getReportedOwners(fact)
  const before: Record<string, unknown> =
    fact.type === 'OwnerChanged'
      ? { owner: from, newOwner: from }
      : fact.type === 'RoomDestroyed'
        ? { ...getReportedInfo(fact), owner: to, newOwner: to }
        : {}
  const former = (field: string): Finding =>
    isSameValue(before[field], valueAsked(operation, field)) ? asAsked(field) : { kind: 'former-value', field, value: before[field] }
  const named = getRequestedFields(operation).filter((field) => before[field] !== undefined)
  return [...getFieldsConfirmedBy(operation, fact).map(asAsked), ...named.map(former)]
}

/** The requested fields that a look shows to be otherwise, if no fact has shown them as asked since the request. */
export const getContradictedFields = (operation: Awaited, look: ObservedRoom): readonly string[] =>
  fieldsOtherwise(operation, look).filter((field) => !isInLife(operation, timeOf(operation, asAsked(field))))

/**
 * The requested fields that a look shows to be otherwise; none if it does not name them. A room that does not exist has none of the fields
 * that an update asked for; of a create it is the room itself that is missing (`created`).
 */
const fieldsOtherwise = (operation: Awaited, { exists, owner, info }: ObservedRoom): readonly string[] => {
  const { kind, seen } = operation
  if (kind === 'destroy-room') {
    return exists ? ['destroyed'] : []
  }
  if (!exists && kind === 'create-room') {
    return ['created']
  }
  const said: Record<string, unknown> = { ...info, owner, newOwner: owner }
  const isOtherwise = (field: string): boolean =>
    !exists || (said[field] !== undefined && !isSameValue(said[field], valueAsked(operation, field)))
  const bindingFields = getRequestedFields({ kind, parameters: getBindingParameters(operation.parameters) })
  return bindingFields.filter((field) => !seen.includes(field) && isOtherwise(field))
}

/**
 * True if a look proves nothing about a field that it shows to be otherwise: a later command of ours asked for the shown value, or it
 * belongs to another life. Unless the vendor has said meanwhile that the field had been otherwise before.
 * @param later commands that were requested after it and not refused
 */
export const isFieldSuperseded = (operation: Awaited, field: string, look: ObservedRoom, later: readonly RequestedChange[]): boolean => {
  const { kind } = operation
  if (kind === 'destroy-room' || wasDenied(operation, field, later)) {
    return false
  }
  if (timeOf(operation, endReported) !== undefined) {
    return kind !== 'create-room' || isInLife(operation, timeOf(operation, asAsked('created')))
  }
  if (!look.exists) {
    return later.some((command) => command.kind === 'destroy-room')
  }
  const shown = field === 'owner' || field === 'newOwner' ? look.owner : look.info?.[field as keyof RoomInfo]
  return later.some((command) => isSameValue(valueLeftBy(command, field), shown))
}

/** True if the vendor has named a former value of the field that no later command explains. */
const wasDenied = (operation: Awaited, field: string, later: readonly RequestedChange[]): boolean =>
  (operation.evidence ?? [])
    .filter((one) => one.kind === 'former-value' && one.field === field && isInLife(operation, one.at))
    .some(({ value }) => !later.some((command) => isSameValue(valueLeftBy(command, field), value)))

/** True if a value was shown in the life that the operation is about. */
const isInLife = (operation: Awaited, at: string | undefined): boolean => {
  const end = timeOf(operation, lifeEnded)
  return at !== undefined && (operation.kind === 'destroy-room' || end === undefined || at <= end)
}

const valueAsked = ({ parameters }: RequestedChange, field: string): unknown => parameters[field as keyof OperationParameters]

/** The value that a later command leaves in a field once it is carried out. */
const valueLeftBy = (command: RequestedChange, field: string): unknown =>
  field === 'owner' || field === 'newOwner'
    ? command.parameters.newOwner
    : command.kind === 'update-room'
      ? valueAsked(command, field)
      : undefined
