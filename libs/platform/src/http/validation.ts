import { setImmediate } from 'node:timers/promises'
import { ValidationPipe, type ArgumentMetadata, type ValidationError } from '@nestjs/common'
import { LRUCache } from 'lru-cache'
import { invalidFieldProblem, Problem } from '../problems/problem.js'
import { isPrototypeKey } from './prototype-keys.js'

/** Valid queries that are held for each type, and characters of one. */
const maxQueries = 200
const maxQueryText = 500

/**
 * Nest's pipe over class-validator, as strict as the contract. What is unknown is an error, in a query too, since a mistyped
 * filter would silently widen a result. Nothing is converted but what a DTO converts itself.
 */
class StrictValidationPipe extends ValidationPipe {
  /** Queries that were found valid, by what they are to be: clients send the same few again and again. */
  private readonly valid = new WeakMap<object, LRUCache<string, object>>()

  constructor() {
    super({ transform: true, whitelist: true, forbidNonWhitelisted: true, forbidUnknownValues: true, exceptionFactory: toProblem })
  }

  override async transform(value: unknown, metadata: ArgumentMetadata): Promise<unknown> {
    const { type, metatype } = metadata
    // Text already, and checked by a pipe of its own.
    if (type === 'param' && metatype === String) {
      return value
    }
    if (type !== 'query' || !metatype || !this.toValidate(metadata)) {
      return this.check(value, metadata)
    }
    if (!this.valid.has(metatype)) {
      this.valid.set(metatype, new LRUCache({ max: maxQueries }))
    }
    const known = this.valid.get(metatype)!
    const text = JSON.stringify(value)
    const before = known.get(text)
    if (before) {
      return before
    }
    const query = Object.freeze((await this.checkQuery(value as object, metadata)) as object)
    if (text.length <= maxQueryText) {
      known.set(text, query)
    }
    return query
  }

  /**
   * Treats a blank parameter as absent, because dashboards send one when a field is cleared. The query must also be valid as sent, so
   * an unknown parameter is still rejected, and a blank `dryRun` never falls back to the destructive default.
   */
  private async checkQuery(query: object, metadata: ArgumentMetadata): Promise<unknown> {
    const validated = await this.check(query, metadata)
    const parameters = Object.entries(query)
    const nonBlankParameters = parameters.filter(([name, value]) => !isBlank(value) || positionParameters.has(name))
    if (nonBlankParameters.length === parameters.length || keepsBlankValues(metadata.metatype)) {
      return validated
    }
    return this.check(Object.fromEntries(nonBlankParameters), metadata)
  }

  private async check(value: unknown, metadata: ArgumentMetadata): Promise<unknown> {
    if (this.toValidate(metadata)) {
      if (metadata.type === 'body' && value === undefined && isOptional(metadata.metatype)) {
        return super.transform({}, metadata)
      }
      // Nest would take a body that is not there for an empty one.
      if (metadata.type === 'body' && (typeof value !== 'object' || value === null)) {
        // The query is checked at the same time: a parameter that is not known is named first.
        await setImmediate()
        throw invalidFieldProblem('body', 'is required', 'A JSON body is required.')
      }
      // class-validator takes what every object has by nature (`constructor`, `toString`, …) for known.
      const natural = Object.keys(value ?? {}).filter(isPrototypeKey)
      if (natural.length > 0) {
        throw new Problem({
          type: 'invalid-request',
          detail: `${natural[0]} is not known here.`,
          errors: Object.fromEntries(natural.map((name) => [name, [`${name} is not known here`]])),
        })
      }
    }
    return super.transform(value, metadata)
  }
}

/** A body of which nothing is required says so, and need not be sent: `static readonly isOptional = true`. */
const isOptional = (type: ArgumentMetadata['metatype']): boolean => (type as { readonly isOptional?: boolean }).isOptional === true

/** A blank position is a client's bug, not a cleared filter. Dropping it would silently restart the read from the beginning. */
const positionParameters = new Set(['after', 'cursor', 'lastEventId', 'minPosition'])

const isBlank = (value: unknown): boolean => typeof value === 'string' && value.trim() === ''

/** A query whose parameters are data, not filters, declares `static readonly keepsBlankValues = true`. */
const keepsBlankValues = (type: ArgumentMetadata['metatype']): boolean =>
  (type as { readonly keepsBlankValues?: boolean }).keepsBlankValues === true

const toProblem = (problems: readonly ValidationError[]): Problem => {
  const fields = problems.flatMap((problem) => flatten(problem, ''))
  const [[, [first = 'The request is malformed']] = ['', []]] = fields
  return new Problem({ type: 'invalid-request', detail: `${first}.`, errors: Object.fromEntries(fields) })
}

type FieldMessages = readonly [field: string, messages: readonly string[]]

const flatten = ({ property, value, constraints, children = [] }: ValidationError, above: string): readonly FieldMessages[] => {
  const field = above + (property || 'body')
  // A missing field breaks all its rules at once, and none of them says that it is missing.
  if (property && value === undefined && constraints) {
    return [[field, [`${field} is required`]]]
  }
  const below = children.flatMap((child) => flatten(child, `${field}.`))
  const own = Object.values(constraints ?? {}).map((message) =>
    message.replace(/^property (.*) should not exist$/s, '$1 is not known here'),
  )
  if (own.length === 0) {
    return below.length > 0 ? below : [[field, [`${field} is not valid`]]]
  }
  return [[field, own], ...below]
}

/** For `app.useGlobalPipes`; failures are `invalid-request` with `errors` by field (`inner.size` for one within another). */
export const validationPipe: ValidationPipe = new StrictValidationPipe()
