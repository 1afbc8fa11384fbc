import { setImmediate } from 'node:timers/promises'
import { ValidationPipe, type ArgumentMetadata, type ValidationError } from '@nestjs/common'
import { getMetadataStorage } from 'class-validator'
import { LRUCache } from 'lru-cache'
import { invalidFieldProblem, Problem, type Violation } from '../problems/problem.js'
import { isPrototypeKey } from './prototype-keys.js'

const maxCachedQueriesPerDto = 200
/** The maximum length of a parsed query string that is cached, measured in characters of JSON. */
const maxCachedQueryLength = 500

/**
 * A strict version of Nest's `ValidationPipe`. Unknown fields are errors. So are unknown query parameters, because a mistyped filter would
 * silently widen the result. Values are converted only where a DTO asks for it.
 */
class StrictValidationPipe extends ValidationPipe {
  /** Caches validated query parameters for each DTO class, because clients tend to repeat the same few query strings. */
  private readonly queryCaches = new WeakMap<object, LRUCache<string, object>>()

  constructor() {
    const exceptionFactory = (errors: ValidationError[]): AggregateError => new AggregateError(errors)
    super({
      transform: true,
      whitelist: true,
      forbidNonWhitelisted: true,
      forbidUnknownValues: true,
      exceptionFactory,
      validationError: { target: true },
    })
  }

  override async transform(value: unknown, metadata: ArgumentMetadata): Promise<unknown> {
    const { type, metatype } = metadata
    // A path parameter is already a string, and has its own validation pipe.
    if (type === 'param' && metatype === String) {
      return value
    }
    if (type !== 'query' || !metatype || !this.toValidate(metadata)) {
      return this.check(value, metadata)
    }
    if (!this.queryCaches.has(metatype)) {
      this.queryCaches.set(metatype, new LRUCache({ max: maxCachedQueriesPerDto }))
    }
    const cache = this.queryCaches.get(metatype)!
    const cacheKey = JSON.stringify(value)
    const cached = cache.get(cacheKey)
    if (cached) {
      return cached
    }
    const query = Object.freeze((await this.checkQuery(value as object, metadata)) as object)
    if (cacheKey.length <= maxCachedQueryLength) {
      cache.set(cacheKey, query)
    }
    return query
  }

  /**
   * Validates query parameters and drops the blank ones, which dashboards send when a field is cleared. The parameters are validated before
   * the blank ones are dropped, so an unknown parameter is rejected even if it is blank. A blank `dryRun` is rejected too, because dropping
   * it would cause a real run.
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
    if (!this.toValidate(metadata)) {
      return super.transform(value, metadata)
    }
    if (metadata.type === 'body' && value === undefined && isOptional(metadata.metatype)) {
      return this.checkFields({}, metadata)
    }
    // Nest would treat a missing body as an empty object.
    if (metadata.type === 'body' && (typeof value !== 'object' || value === null)) {
      // Nest validates the query string concurrently. Wait one tick, so that an error in the query string is reported before the missing
      // body.
      await setImmediate()
      throw invalidFieldProblem('body', 'is required', 'A JSON body is required.')
    }
    // Reject inherited keys such as `constructor` and `toString` here, because class-validator treats them as known fields.
    const prototypeKeys = Object.keys(value ?? {}).filter(isPrototypeKey)
    if (prototypeKeys.length > 0) {
      throw new Problem({
        type: 'invalid-request',
        detail: `${prototypeKeys[0]} is not recognized.`,
        errors: Object.fromEntries(prototypeKeys.map((name) => [name, [`${name} is not recognized`]])),
      })
    }
    return this.checkFields(value, metadata)
  }

  private async checkFields(input: unknown, metadata: ArgumentMetadata): Promise<unknown> {
    try {
      return await super.transform(input, metadata)
    } catch (error) {
      throw error instanceof AggregateError ? toProblem(error.errors, input) : error
    }
  }
}

/** A DTO with no required fields can declare `static readonly isOptional = true`, which lets clients omit the body. */
const isOptional = (type: ArgumentMetadata['metatype']): boolean => (type as { readonly isOptional?: boolean }).isOptional === true

/**
 * The parameters whose blank values are validated instead of ignored. Ignoring a blank cursor would hide a client bug and restart
 * pagination from the beginning.
 */
const positionParameters = new Set(['after', 'cursor', 'lastEventId', 'minPosition'])

const isBlank = (value: unknown): boolean => typeof value === 'string' && value.trim() === ''

/** A query DTO can declare `static readonly keepsBlankValues = true` to receive blank parameters instead of having them dropped. */
const keepsBlankValues = (type: ArgumentMetadata['metatype']): boolean =>
  (type as { readonly keepsBlankValues?: boolean }).keepsBlankValues === true

const toProblem = (errors: readonly ValidationError[], input: unknown): Problem => {
  const fields = errors.flatMap((error) => flattenErrors(error, '', input))
  const firstMessage = fields[0]?.[1][0] ?? 'The request is malformed'
  const violations = Object.fromEntries(fields.map(([field, , ofField = []]) => [field, ofField]))
  return new Problem({ type: 'invalid-request', detail: `${firstMessage}.`, errors: Object.fromEntries(fields), violations })
}

type FieldMessages = readonly [field: string, messages: readonly string[], violations?: readonly Violation[]]

/** The code is the name of class-validator's rule, and the limit is that rule's argument. */
const listViolations = ({ target, property, constraints = {} }: ValidationError): readonly Violation[] => {
  const rules = target ? getMetadataStorage().getTargetValidationMetadatas(target.constructor, '', true, false) : []
  return Object.keys(constraints).map((code) => {
    const limit: unknown = rules.find(({ propertyName, name }) => propertyName === property && name === code)?.constraints?.[0]
    return typeof limit === 'number' ? { code, limit } : { code }
  })
}

/** @param input The enclosing object as the client sent it. `value` has been converted, which turns an invalid time into null. */
const flattenErrors = (error: ValidationError, prefix: string, input: unknown): readonly FieldMessages[] => {
  const { property, value, constraints, children = [] } = error
  const field = prefix + (property || 'body')
  // A missing field fails every constraint with a misleading message, so report only that the field is required.
  if (property && value === undefined && constraints) {
    return [[field, [`${field} is required`], [{ code: 'required' }]]]
  }
  const sentValue: unknown = Object(input)[property]
  // A message about the type would invite an empty string, which clears the field. Some serializers send null for every unset field.
  if (sentValue === null && constraints && !('whitelistValidation' in constraints)) {
    return [[field, [`${field} must not be null. Omit the field, or send a value`]]]
  }
  const nested = children.flatMap((child) => flattenErrors(child, `${field}.`, sentValue))
  const messages = Object.values(constraints ?? {}).map((message) =>
    message.replace(/^property (.*) should not exist$/s, '$1 is not recognized'),
  )
  if (messages.length === 0) {
    return nested.length > 0 ? nested : [[field, [`${field} is not valid`]]]
  }
  return [[field, messages, listViolations(error)], ...nested]
}

/**
 * Pass this pipe to `app.useGlobalPipes`. It throws an `invalid-request` problem that lists the errors for each field. Nested fields have
 * dotted names, such as `inner.size`.
 */
export const validationPipe: ValidationPipe = new StrictValidationPipe()
