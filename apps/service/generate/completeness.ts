import type { CompletenessRules } from '../src/completeness/route-rules.js'
import type { JsonSchema } from './response-schemas.js'

const indexLagSchema = {
  type: 'integer',
  description:
    'Present if the result may be incomplete, because the room index is behind the log. The unit is events on SQLite and bytes on EventStoreDB.',
}

export const expiredBeforeSchema = {
  type: 'string',
  format: 'date-time',
  description: 'Present if the request covers time that retention has emptied. Data from before this time may be missing.',
}

export const inboxBacklogSchema = {
  type: 'integer',
  description: 'Present if the result may be incomplete, because this many acknowledged callbacks wait in the inbox.',
}

const coverageGapsSchema = {
  type: 'object',
  description: 'Present if callbacks may have been missed in the requested period. `GET /v1/coverage` lists the gaps.',
  properties: {
    count: { type: 'integer' },
    seconds: { type: 'integer', description: 'How much of the period lies in a gap, rounded up.' },
    briefRestarts: {
      type: 'integer',
      description: 'How many of the gaps are brief restarts: clean, under a minute, and with a socket or a proxy that held the callbacks.',
    },
  },
  required: ['count', 'seconds', 'briefRestarts'],
}

const resolvedGapsSchema = {
  type: 'integer',
  description: 'How many coverage gaps in the requested period an administrator has resolved, if any. `coverageGaps` leaves them out.',
}

const coveredSinceSchema = {
  type: 'string',
  format: 'date-time',
  description:
    'When coverage was first recorded. Present if `from` or `at` is earlier, because the result may lack anything before this time.',
}

/** Adds the fields that `enforceCompleteness` can append to a response. The schema is modified in place. */
export const addCompletenessFields = (schema: JsonSchema, rules: CompletenessRules, named: Readonly<Record<string, JsonSchema>>): void => {
  const { properties } = named[String(schema['$ref']).split('/').at(-1)!] ?? schema
  Object.assign(
    properties as object,
    rules.readsIndex && { indexLag: indexLagSchema },
    rules.canExpire && { expiredBefore: expiredBeforeSchema },
    rules.dependsOnInbox && { inboxBacklog: inboxBacklogSchema },
    rules.coveragePeriod && { coverageGaps: coverageGapsSchema, resolvedGaps: resolvedGapsSchema, coveredSince: coveredSinceSchema },
  )
}
