// Groups the erased events into one entry for each erasure, so that the auditor can ask for its request.
import { isAccountValue, readBodyValues } from '#formats'
import { emptiedEventType, getRoomIdOfStream } from '#room'
import { getFieldAtPath } from '../../../event-filter.js'
import type { EventComparison } from './erasure-rule.js'
import type { EventContent } from './field-kinds.js'
import type { Placeholders } from './placeholders.js'

export interface ListedErasure {
  /** Undefined if the erasure only removed data, such as a requester's name or a viewer's stored callbacks. */
  readonly placeholder: string | undefined
  readonly erasureId: string
  /** The account behind the placeholder, and other search terms that it replaced. Otherwise, the people whose data was removed. */
  readonly people: readonly string[]
  readonly events: number
  /** The rooms or streams in which the erasure removed data, although the comparison saw no sign of the account there. */
  readonly unrelatedPlaces: readonly string[]
}

/** What one erased event shows. Events with the same trace are counted together. */
interface Trace {
  /** An event names only the last erasure that changed it. */
  readonly erasureId: string
  readonly stream: string
  readonly placeholders: readonly string[]
  /** The name and the credential ID of a requester whose name was removed. */
  readonly requester: readonly string[]
  /** The accounts in the stored callback of an event that has no new placeholder. */
  readonly accounts: readonly string[]
}
type CountedTrace = Trace & { count: number }

const byNumber = (a: string, b: string): number => a.length - b.length || (a < b ? -1 : 1)
const countEvents = (traces: Iterable<CountedTrace>): number => [...traces].reduce((total, { count }) => total + count, 0)

const listBodyAccounts = (event: EventContent): readonly string[] => {
  const bodies = ['metadata.callback.body', 'data.response.body'].map((path) => getFieldAtPath(event, path))
  const values = bodies.flatMap((body) => (typeof body === 'string' ? readBodyValues(body) : []))
  return [...new Set(values.filter(isAccountValue).map(({ text }) => text))]
}

/** Returns the accounts that all the removed callbacks name. If there is none, one request cannot explain them, so all are returned. */
const findCommonAccounts = (traces: readonly Trace[]): readonly string[] => {
  const all = [...new Set(traces.flatMap(({ accounts }) => accounts))]
  const common = all.filter((account) => traces.every(({ accounts }) => accounts.includes(account)))
  return common.length > 0 ? common : all
}

export class ErasureList {
  readonly #traces = new Map<string, CountedTrace>()
  readonly #searchTerms = new Map<string, Set<string>>()

  add(before: EventContent, after: EventContent, { placeholders, searchTerms }: EventComparison): void {
    if (after.type === emptiedEventType && placeholders.size === 0) {
      return
    }
    for (const [placeholder, term] of searchTerms) {
      this.#searchTerms.set(placeholder, (this.#searchTerms.get(placeholder) ?? new Set<string>()).add(term))
    }
    const [name, id] = ['name', 'id'].map((field) => getFieldAtPath(before.data, `requestedBy.${field}`))
    const isNameRemoved = typeof name === 'string' && getFieldAtPath(after.data, 'requestedBy.name') === undefined
    const trace: Trace = {
      erasureId: String(getFieldAtPath(after.metadata, 'erasure.id')),
      stream: before.stream,
      placeholders: [...placeholders],
      requester: isNameRemoved ? [name, String(id)] : [],
      accounts: placeholders.size === 0 ? listBodyAccounts(before) : [],
    }
    const key = JSON.stringify(trace)
    this.#traces.set(key, { ...trace, count: (this.#traces.get(key)?.count ?? 0) + 1 })
  }

  list(meanings: Placeholders): readonly ListedErasure[] {
    const groups = new Map<string, Group>()
    const groupsByErasureId = new Map<string, Group>()
    const groupsByPerson = new Map<string, Group>()
    const addTo = (key: string, trace: CountedTrace, people: readonly string[], placeholder?: string): Group => {
      const group = groups.get(key) ?? { key, placeholder, people: new Set(), traces: new Set() }
      groups.set(key, group)
      group.traces.add(trace)
      for (const person of people) {
        group.people.add(person)
        groupsByPerson.set(person, group)
      }
      return group
    }
    const traces = [...this.#traces.values()]

    // The highest placeholder among an erasure's events is its own. The others are from erasures before it.
    const uses = traces.flatMap((trace) => trace.placeholders.map((placeholder) => ({ trace, placeholder })))
    for (const { trace, placeholder } of uses.toSorted((a, b) => byNumber(a.placeholder, b.placeholder))) {
      const people = [meanings.find(placeholder)?.account ?? [], ...(this.#searchTerms.get(placeholder) ?? [])].flat()
      groupsByErasureId.set(trace.erasureId, addTo(placeholder, trace, people, placeholder))
    }
    for (const trace of traces.filter(({ requester }) => requester.length > 0)) {
      const known = trace.requester.map((person) => groupsByPerson.get(person)).find(Boolean)
      const group = addTo(known?.key ?? `name ${trace.requester[1]}`, trace, trace.requester)
      groupsByErasureId.set(trace.erasureId, groupsByErasureId.get(trace.erasureId) ?? group)
    }
    // If later erasures changed every event that has a placeholder, no event links that placeholder to its erasure's ID.
    const linkedGroups = new Set(groupsByErasureId.values())
    const unlinkedGroups = [...groups.values()].filter((group) => !linkedGroups.has(group))
    const removals = traces.filter((trace) => !showsPerson(trace))
    for (const [erasureId, ofErasure] of Map.groupBy(removals, (trace) => trace.erasureId)) {
      const group = groupsByErasureId.get(erasureId) ?? unlinkedGroups.find((each) => listUnrelated(each, ofErasure).length === 0)
      ofErasure.forEach((trace) => addTo(group?.key ?? `erasure ${erasureId}`, trace, []))
    }
    return [...groups.values()].map(summarize)
  }
}

interface Group {
  readonly key: string
  readonly placeholder: string | undefined
  readonly people: Set<string>
  readonly traces: Set<CountedTrace>
}

const showsPerson = ({ placeholders, requester }: Trace): boolean => placeholders.length + requester.length > 0

/** Selects the events whose loss of data nothing connects with the group's person. */
const listUnrelated = ({ people, traces }: Group, candidates: readonly Trace[]): readonly Trace[] => {
  const roomIds = new Set([...traces].filter(showsPerson).flatMap(({ stream }) => getRoomIdOfStream(stream) ?? []))
  const isRelated = (trace: Trace): boolean =>
    showsPerson(trace) ||
    roomIds.has(toPlace(trace)) ||
    trace.accounts.some((account) => people.has(account)) ||
    // The access log can refer to an erased event without naming anyone.
    (trace.stream === 'auditAccess' && people.size > 0)
  return candidates.filter((trace) => !isRelated(trace))
}

const toPlace = ({ stream }: Trace): string => getRoomIdOfStream(stream) ?? stream

const summarize = (group: Group): ListedErasure => {
  const traces = [...group.traces]
  return {
    placeholder: group.placeholder,
    erasureId: traces[0]!.erasureId,
    people: group.people.size > 0 ? [...group.people] : findCommonAccounts(traces),
    events: countEvents(traces),
    unrelatedPlaces: [...new Set(listUnrelated(group, traces).map(toPlace))],
  }
}
