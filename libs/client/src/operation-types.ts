// Derives the signature of each client method from the OpenAPI types.
import type { FeedEvent } from './feed-event.js'
import type { routes } from './generated/routes.js'
import type { components, operations } from './generated/schema.js'

/** The API's named schemas, such as `Schemas['Room']`. */
export type Schemas = components['schemas']

export type OperationId = keyof operations

/** Replaces `never` with an empty object type. For example, the generated types use `never` if an operation has no path parameters. */
type OrEmpty<Part> = [NonNullable<Part>] extends [never] ? {} : NonNullable<Part>

type RequestBody<Id extends OperationId> = operations[Id] extends { requestBody: { content: { 'application/json': infer Body } } }
  ? Body
  : {}

type TimeParamName =
  | 'at'
  | 'knownAt'
  | 'from'
  | 'to'
  | 'since'
  | 'until'
  | 'endedFrom'
  | 'endedTo'
  | 'goneAt'
  | 'updatedSince'
  | 'recordedSince'
  | 'after'

/** The other forms in which a string parameter can be passed: a time as Unix milliseconds or a `Date`, and `types` as an array. */
type OtherForms<Name> = Name extends TimeParamName ? number | Date : Name extends 'types' ? readonly string[] : never

type QueryParams<Query> = { [Name in keyof Query]: string extends Query[Name] ? Query[Name] | OtherForms<Name> : Query[Name] }

/** An operation's path parameters, query parameters, and body fields, in one object. */
export type OperationParams<Id extends OperationId> = OrEmpty<operations[Id]['parameters']['path']> &
  QueryParams<OrEmpty<operations[Id]['parameters']['query']>> &
  RequestBody<Id>

export interface RequestOptions<Id extends OperationId = OperationId> {
  /** Additional request headers. To send `If-None-Match`, use `LedgerClient.http`, which exposes the response's status and `ETag`. */
  readonly headers?: Omit<OrEmpty<operations[Id]['parameters']['header']>, 'If-None-Match'> | Headers
  readonly signal?: AbortSignal | undefined
}

type SuccessResponse<Responses> = Responses[keyof Responses & (200 | 201 | 202 | 204)]

type ParsedBody<Response> = Response extends { content: infer Content }
  ? Content extends { 'application/json': infer Json } | { 'application/schema+json': infer Json }
    ? WithFeedEvents<Json>
    : string
  : undefined

type WithFeedEvents<Body> = Body extends Schemas['EventsPage'] ? Omit<Body, 'events'> & { events: FeedEvent[] } : Body

/** The body of an operation's successful response. */
export type OperationResult<Id extends OperationId> =
  typeof routes extends Record<Id, { isStream: true }>
    ? ReadableStream<Uint8Array>
    : Id extends 'placeLegalHold'
      ? Schemas['LegalHold']
      : ParsedBody<SuccessResponse<operations[Id]['responses']>>

/** The arguments of a client method. `params` is optional if the operation has no required parameters. */
export type OperationArguments<Id extends OperationId, Params = OperationParams<Id>> = {} extends Params
  ? [params?: Params, options?: RequestOptions<Id>]
  : [params: Params, options?: RequestOptions<Id>]

type Method<Id extends OperationId> = (...args: OperationArguments<Id>) => Promise<OperationResult<Id>>

type CsvMethod<Id extends OperationId> = (params: OperationParams<Id> & { format: 'csv' }, options?: RequestOptions<Id>) => Promise<string>

type JsonOrCsvResponses = { 200: { content: { 'application/json': unknown; 'text/csv': unknown } } }

/** A dry run places no hold, so its result lacks the fields that every real hold has. */
interface HoldDryRunMethod {
  readonly placeLegalHold: (
    params: OperationParams<'placeLegalHold'> & { dryRun: true },
    options?: RequestOptions<'placeLegalHold'>,
  ) => Promise<Schemas['PlacedHold']>
}

export type OperationMethods = HoldDryRunMethod & {
  readonly [Id in OperationId]: operations[Id]['responses'] extends JsonOrCsvResponses ? CsvMethod<Id> & Method<Id> : Method<Id>
}

/** The IDs of the paginated API operations, which return `{items, nextCursor}`. */
export type ListOperationId = {
  [Id in OperationId]: OperationResult<Id> extends { items: unknown[]; nextCursor: string | null } ? Id : never
}[OperationId]

export type ListArguments<Id extends ListOperationId> = OperationArguments<Id, OperationParams<Id> & { format?: 'json' }>

export type ListItem<Id extends ListOperationId> = OperationResult<Id> extends { items: (infer Item)[] } ? Item : never
