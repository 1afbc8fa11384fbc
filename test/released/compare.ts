// Each function lists the breaking changes from `before` to `after`. Additions do not count as breaking.

export type Schema = { readonly [keyword: string]: unknown }
type Named = Readonly<Record<string, Schema>>

/** A response must keep all its fields. A request must not gain required fields. */
type Way = 'answer' | 'request'

const list = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : value === undefined ? [] : [value])
export const findMissing = (before: readonly unknown[], after: readonly unknown[]): readonly unknown[] =>
  before.filter((one) => !after.includes(one))
const named = (value: unknown): Named => (value ?? {}) as Named

/** Inlines every `$ref` in a document. A recursive reference is expanded only once. */
export const inlineRefs = (document: unknown, part = document, within: readonly string[] = []): unknown => {
  if (Array.isArray(part)) {
    return part.map((item) => inlineRefs(document, item, within))
  }
  if (typeof part !== 'object' || part === null) {
    return part
  }
  const { $ref } = part as { $ref?: unknown }
  if (typeof $ref !== 'string') {
    return Object.fromEntries(Object.entries(part).map(([name, value]) => [name, inlineRefs(document, value, within)]))
  }
  if (within.includes($ref)) {
    return {}
  }
  const steps = $ref.split('/').slice(1)
  const found = steps.reduce<unknown>((at, step) => named(at)[step.replaceAll('~1', '/').replaceAll('~0', '~')], document)
  return inlineRefs(document, found, [...within, $ref])
}

const typesOf = ({ type, nullable }: Schema): readonly unknown[] => [...list(type), ...(nullable === true ? ['null'] : [])]

/** Compares JSON Schemas without references. */
export const findSchemaBreaks = (before: Schema, after: Schema | undefined, way: Way, path: string): readonly string[] => {
  if (!after) {
    return [`${path} is gone`]
  }
  const [types, typesNow] = [typesOf(before), typesOf(after)]
  const [enumerated, enumeratedNow] = [list(before['enum']), list(after['enum'])]
  const [required, requiredNow] = [list(before['required']), list(after['required'])]
  const [variants, variantsNow] = [list(before['anyOf']), list(after['anyOf'])] as [readonly Schema[], readonly Schema[]]
  const hasOtherType =
    types.length > 0 && typesNow.length > 0 && (way === 'answer' ? findMissing(typesNow, types) : findMissing(types, typesNow)).length > 0
  const isTighter = (word: string, sign: 1 | -1): boolean => sign * Number(after[word]) < sign * Number(before[word])
  return [
    ...(hasOtherType ? [`${path} was ${types.join('|')} and is ${typesNow.join('|')}`] : []),
    ...(enumeratedNow.length > 0 ? findMissing(enumerated, enumeratedNow).map((value) => `${path} is never ${String(value)}`) : []),
    ...(way === 'answer'
      ? findMissing(required, requiredNow).map((name) => `${path}.${String(name)} may be absent`)
      : findMissing(requiredNow, required).map((name) => `${path}.${String(name)} is required`)),
    ...['const', 'format'].filter((word) => word in before && before[word] !== after[word]).map((word) => `${path} has another ${word}`),
    ...(way === 'request'
      ? [
          ...['maxLength', 'maximum', 'maxItems'].filter((word) => isTighter(word, 1)),
          ...['minLength', 'minimum', 'minItems'].filter((word) => isTighter(word, -1)),
        ].map((word) => `${path} has a tighter ${word}`)
      : []),
    ...Object.entries(named(before['properties'])).flatMap(([name, schema]) =>
      findSchemaBreaks(schema, named(after['properties'])[name], way, `${path}.${name}`),
    ),
    ...(before['items'] ? findSchemaBreaks(before['items'] as Schema, after['items'] as Schema | undefined, way, `${path}[]`) : []),
    ...(typeof before['additionalProperties'] === 'object'
      ? findSchemaBreaks(named(before['additionalProperties']), after['additionalProperties'] as Schema | undefined, way, `${path}{}`)
      : []),
    ...variants.flatMap((variant, i) =>
      [after, ...variantsNow].some((one) => findSchemaBreaks(variant, one, way, '').length === 0)
        ? []
        : [`${path} has lost variant ${i + 1}`],
    ),
  ]
}

const contentBreaks = (before: unknown, after: unknown, way: Way, path: string): readonly string[] =>
  Object.entries(named(named(before)['content'])).flatMap(([type, { schema }]) => {
    const now = named(named(after)['content'])[type]
    return now ? findSchemaBreaks(named(schema), named(now['schema']), way, path) : [`${path} is no ${type}`]
  })

/** Compares the operations, parameters, request bodies, and non-error responses of two OpenAPI descriptions. */
export const findApiBreaks = (before: Schema, after: Schema): readonly string[] => {
  const operations = (document: Schema): Map<string, Schema> =>
    new Map(
      Object.entries(named((inlineRefs(document) as Schema)['paths'])).flatMap(([path, methods]) =>
        Object.entries(methods).map(([method, operation]) => [`${method} ${path.replaceAll(/\{\w+\}/g, '{}')}`, operation as Schema]),
      ),
    )
  const today = operations(after)
  return [...operations(before)].flatMap(([name, operation]) => {
    const now = today.get(name)
    if (!now) {
      return [`${name} is gone`]
    }
    const parametersOf = ({ parameters }: Schema) =>
      new Map(
        (list(parameters) as readonly Schema[])
          .filter((one) => one['in'] !== 'path')
          .map((one) => [`${String(one['in'])} ${String(one['name'])}`, one]),
      )
    const [parameters, parametersNow] = [parametersOf(operation), parametersOf(now)]
    return [
      ...[...parameters].flatMap(([key, { schema }]) => {
        const found = parametersNow.get(key)
        return findSchemaBreaks(named(schema), found && named(found['schema']), 'request', `${name} ${key}`)
      }),
      ...[...parametersNow]
        .filter(([key, one]) => one['required'] && !parameters.get(key)?.['required'])
        .map(([key]) => `${name} ${key} is required`),
      ...(now['requestBody'] && named(now['requestBody'])['required'] && !operation['requestBody'] ? [`${name} needs a body`] : []),
      ...contentBreaks(operation['requestBody'], now['requestBody'], 'request', `${name} body`),
      ...Object.entries(named(operation['responses']))
        .filter(([status]) => status.startsWith('2'))
        .flatMap(([status, response]) => {
          const found = named(now['responses'])[status]
          return found ? contentBreaks(response, found, 'answer', `${name} ${status}`) : [`${name} never answers ${status}`]
        }),
    ]
  })
}

export interface Command {
  /** For example, `<name> [room]`. */
  readonly arguments: string
  /** For example, `--url <url>`. */
  readonly options: readonly string[]
  /** The names of the required options. */
  readonly mandatory?: readonly string[]
}

/** Compares two CLI definitions. The placeholder names of values may change. */
export const findCommandBreaks = (
  before: Readonly<Record<string, Command>>,
  after: Readonly<Record<string, Command>>,
): readonly string[] => {
  const form = (usage: string): string => usage.replaceAll(/\w+(?=[\]>])/g, '')
  /** A required argument may become optional, but not the reverse. */
  const acceptsArguments = (usage: string, earlierUsage: string): boolean => {
    const forms = form(usage).split(' ')
    return form(earlierUsage)
      .split(' ')
      .every((earlier, index) => earlier === '' || forms[index] === earlier || (earlier === '<>' && forms[index] === '[]'))
  }
  return Object.entries(before).flatMap(([name, command]) => {
    const now = after[name]
    if (!now) {
      return [`${name} is gone`]
    }
    const names = command.options.map((option) => option.split(' ')[0])
    return [
      ...(acceptsArguments(now.arguments, command.arguments) ? [] : [`${name} takes ${now.arguments}`]),
      ...findMissing(command.options.map(form), now.options.map(form)).map((option) => `${name} ${String(option)} is gone`),
      ...findMissing(now.mandatory ?? [], names).map((option) => `${name} ${String(option)} is required`),
    ]
  })
}

export interface Metric {
  readonly type: string
  readonly labels: readonly string[]
}

/** Compares two sets of metrics. Labels are only known for metrics that have samples. */
export const findMetricBreaks = (before: Readonly<Record<string, Metric>>, after: Readonly<Record<string, Metric>>): readonly string[] =>
  Object.entries(before).flatMap(([name, { type, labels }]) => {
    const now = after[name]
    if (now?.type !== type) {
      return [`${name} is ${now ? `a ${now.type}` : 'gone'}`]
    }
    return now.labels.length === 0 ? [] : findMissing(labels, now.labels).map((label) => `${name} has no ${String(label)}`)
  })

/** Compares two JSON responses and reports missing fields, changed values, and missing items. New items may appear anywhere. */
export const findResponseBreaks = (before: unknown, after: unknown, path = ''): readonly string[] => {
  if (Array.isArray(before) && Array.isArray(after)) {
    let next = 0
    return before.flatMap((item, i) => {
      const found = after.findIndex((one, place) => place >= next && findResponseBreaks(item, one).length === 0)
      if (found < 0) {
        return i < after.length ? findResponseBreaks(item, after[i], `${path}[${i}]`) : [`${path}[${i}] is gone`]
      }
      next = found + 1
      return []
    })
  }
  if (typeof before === 'object' && before !== null && typeof after === 'object' && after !== null) {
    return Object.entries(before).flatMap(([name, value]) =>
      name in after ? findResponseBreaks(value, named(after)[name], `${path}.${name}`) : [`${path}.${name} is gone`],
    )
  }
  return before === after ? [] : [`${path} was ${JSON.stringify(before)} and is ${JSON.stringify(after)}`]
}

/** Reduces a response whose values vary to its shape: its fields, their types, and the shape of each array's first item. */
export const getShape = (value: unknown): unknown => {
  if (Array.isArray(value)) {
    return value.slice(0, 1).map(getShape)
  }
  if (typeof value !== 'object') {
    return typeof value
  }
  // A null value does not reveal the field's type.
  return value && Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, getShape(inner)]))
}
