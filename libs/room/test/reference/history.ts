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
const listAdmins = (values: readonly [string, unknown][]): string[] =>
  [...new Map(values)].flatMap(([field, value]) => (isAdmin(field) && value === true ? [field.slice(6)] : [])).toSorted()

/** Computes `late`, `applied`, `before`, and `life` for each history entry directly from their definitions. */
export const referenceHistory = (facts: readonly RecordedFact[], at?: string) => {
  const steps = buildSteps(facts)
  return steps
    .map((step, position) => {
      const isSameLife = (other: ReferenceStep): boolean => other.life === step.life
      const laterSteps = steps.slice(position + 1).filter(isSameLife)
      const wasRecordedBefore = (other: ReferenceStep): boolean => other.fact.revision < step.fact.revision
      const reportedValues = getReportedValues(step.fact)
      const newerFields = laterSteps
        .filter((other) => wasRecordedBefore(other) && !other.isAfterDestroy)
        .flatMap(({ fact }) => getReportedValues(fact).map(([field]) => field))
      const isApplied = (field: string): boolean => !step.isAfterDestroy && !newerFields.includes(field)
      const earlierValues = steps
        .slice(0, position)
        .filter((other) => isSameLife(other) && !other.isAfterDestroy)
        .flatMap(({ fact }) => getReportedValues(fact))
      const getPreviousValue = (field: string): unknown => earlierValues.findLast(([name]) => name === field)?.[1] ?? null
      const changes: object[] = []
      const addChange = (field: string, oldValue: unknown, newValue: unknown): void => {
        if (JSON.stringify(oldValue) !== JSON.stringify(newValue)) {
          changes.push({ field, before: oldValue, after: newValue, applied: true })
        }
      }
      const addIgnoredChange = (field: string, newValue: unknown): void =>
        void changes.push({ field, before: null, after: newValue, applied: false })
      for (const [field, value] of reportedValues) {
        if (!isAdmin(field)) {
          if (isApplied(field)) {
            addChange(field, getPreviousValue(field), value)
          } else {
            addIgnoredChange(field, value)
          }
        }
      }
      const adminValues = reportedValues.filter(([field]) => isAdmin(field))
      const appliedAdminValues = adminValues.filter(([field]) => isApplied(field))
      if (appliedAdminValues.length > 0) {
        addChange('admins', listAdmins(earlierValues), listAdmins([...earlierValues, ...appliedAdminValues]))
      } else if (adminValues.length > 0) {
        addIgnoredChange('admins', listAdmins(adminValues))
      }
      return {
        revision: step.fact.revision,
        eventId: step.fact.id,
        life: step.life,
        occurredAt: step.time,
        late: laterSteps.some(wasRecordedBefore),
        afterDestroy: step.isAfterDestroy,
        changes,
      }
    })
    .filter(({ occurredAt }) => at === undefined || occurredAt <= at)
    .toSorted((a, b) => a.revision - b.revision)
}
