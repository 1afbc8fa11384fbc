import type { RecordedFact } from '../../src/index.js'
import { getReportedOwner, buildSteps, type ReferenceStep } from './lives.js'
import { getInfoFromFact } from './room.js'

/** Returns the values that a fact reports, by field. */
export const getReportedValues = (fact: RecordedFact): [string, unknown][] => {
  const owner = getReportedOwner(fact)
  const { data } = fact
  return [
    ...(owner === undefined ? [] : [['owner', owner] as [string, unknown]]),
    ...Object.entries(getInfoFromFact(fact)),
    ...('entries' in data ? Object.entries(data.entries).map(([key, value]): [string, unknown] => [`metadata.${key}`, value]) : []),
    ...('keys' in data ? data.keys.map((key): [string, unknown] => [`metadata.${key}`, null]) : []),
    ...('admins' in data ? data.admins.map((admin): [string, unknown] => [`admin.${admin}`, data.change === 'add']) : []),
  ]
}

const isAdmin = (field: string): boolean => field.startsWith('admin.')
const admins = (values: readonly [string, unknown][]): string[] =>
  [...new Map(values)].flatMap(([field, is]) => (isAdmin(field) && is === true ? [field.slice(6)] : [])).toSorted()

/** Computes `late`, `applied`, `before`, and `life` for each history entry directly from their definitions. */
export const referenceHistory = (facts: readonly RecordedFact[], at?: string) => {
  const steps = buildSteps(facts)
  return steps
    .map((step, place) => {
      const own = (other: ReferenceStep): boolean => other.life === step.life
      const later = steps.slice(place + 1).filter(own)
      const recordedBefore = (other: ReferenceStep): boolean => other.fact.revision < step.fact.revision
      const told = getReportedValues(step.fact)
      const newer = later
        .filter((other) => recordedBefore(other) && !other.after)
        .flatMap(({ fact }) => getReportedValues(fact).map(([field]) => field))
      const isApplied = (field: string): boolean => !step.after && !newer.includes(field)
      const before = steps
        .slice(0, place)
        .filter((other) => own(other) && !other.after)
        .flatMap(({ fact }) => getReportedValues(fact))
      const valueBefore = (field: string): unknown => before.findLast(([name]) => name === field)?.[1] ?? null
      const changes: object[] = []
      const change = (field: string, was: unknown, is: unknown): void => {
        if (JSON.stringify(was) !== JSON.stringify(is)) {
          changes.push({ field, before: was, after: is, applied: true })
        }
      }
      const not = (field: string, is: unknown): void => void changes.push({ field, before: null, after: is, applied: false })
      for (const [field, value] of told) {
        if (!isAdmin(field)) {
          if (isApplied(field)) {
            change(field, valueBefore(field), value)
          } else {
            not(field, value)
          }
        }
      }
      const named = told.filter(([field]) => isAdmin(field))
      const applied = named.filter(([field]) => isApplied(field))
      if (applied.length > 0) {
        change('admins', admins(before), admins([...before, ...applied]))
      } else if (named.length > 0) {
        not('admins', admins(named))
      }
      return {
        revision: step.fact.revision,
        eventId: step.fact.id,
        life: step.life,
        occurredAt: step.time,
        late: later.some(recordedBefore),
        afterDestroy: step.after,
        changes,
      }
    })
    .filter(({ occurredAt }) => at === undefined || occurredAt <= at)
    .toSorted((a, b) => a.revision - b.revision)
}
