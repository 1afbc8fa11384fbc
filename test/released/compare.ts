// Each function lists the breaking changes from `before` to `after`. Additions do not count as breaking.

export type Schema = { readonly [keyword: string]: unknown }
type PropertyMap = Readonly<Record<string, Schema>>

/** A response must keep all its fields. A request must not gain required fields. */
type Direction = 'answer' | 'request'

const toArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : value === undefined ? [] : [value])
export const findMissing = (before: readonly unknown[], after: readonly unknown[]): readonly unknown[] =>
  before.filter((value) => !after.includes(value))
const asPropertyMap = (value: unknown): PropertyMap => (value ?? {}) as PropertyMap

/** Inlines every `$ref` in a document. A recursive reference is expanded only once. */
export const inlineRefs = (document: unknown, node = document, activeRefs: readonly string[] = []): unknown => {
  if (Array.isArray(node)) {
    return node.map((item) => inlineRefs(document, item, activeRefs))
  }
  if (typeof node !== 'object' || node === null) {
    return node
  }
  const { $ref } = node as { $ref?: unknown }
  if (typeof $ref !== 'string') {
    return Object.fromEntries(Object.entries(node).map(([name, value]) => [name, inlineRefs(document, value, activeRefs)]))
  }
  if (activeRefs.includes($ref)) {
    return {}
  }
  const segments = $ref.split('/').slice(1)
  const target = segments.reduce<unknown>(
    (parent, segment) => asPropertyMap(parent)[segment.replaceAll('~1', '/').replaceAll('~0', '~')],
    document,
  )
  return inlineRefs(document, target, [...activeRefs, $ref])
}

const getTypes = ({ type, nullable }: Schema): readonly unknown[] => [...toArray(type), ...(nullable === true ? ['null'] : [])]
const getVariants = ({ anyOf, oneOf }: Schema) => toArray(anyOf ?? oneOf) as readonly Schema[]

/** Compares JSON Schemas without references. */
export const findSchemaBreaks = (before: Schema, after: Schema | undefined, direction: Direction, path: string): readonly string[] => {
  if (!after) {
    return [`${path} is gone`]
  }
  const [types, currentTypes] = [getTypes(before), getTypes(after)]
  const [enumValues, currentEnumValues] = [toArray(before['enum']), toArray(after['enum'])]
  const [required, currentRequired] = [toArray(before['required']), toArray(after['required'])]
  const [variants, currentVariants] = [getVariants(before), getVariants(after)]
  const hasIncompatibleType =
    types.length > 0 &&
    currentTypes.length > 0 &&
    (direction === 'answer' ? findMissing(currentTypes, types) : findMissing(types, currentTypes)).length > 0
  const isTighter = (keyword: string, sign: 1 | -1): boolean =>
    keyword in after && (!(keyword in before) || sign * Number(after[keyword]) < sign * Number(before[keyword]))
  const hasNewEnum = direction === 'request' && enumValues.length === 0 && currentEnumValues.length > 0
  return [
    ...(hasIncompatibleType ? [`${path} was ${types.join('|')} and is ${currentTypes.join('|')}`] : []),
    ...(currentEnumValues.length > 0 ? findMissing(enumValues, currentEnumValues).map((value) => `${path} is never ${String(value)}`) : []),
    ...(hasNewEnum ? [`${path} accepts only ${currentEnumValues.join('|')}`] : []),
    ...(direction === 'answer'
      ? findMissing(required, currentRequired).map((name) => `${path}.${String(name)} may be absent`)
      : findMissing(currentRequired, required).map((name) => `${path}.${String(name)} is required`)),
    ...['const', 'format']
      .filter((keyword) => keyword in before && before[keyword] !== after[keyword])
      .map((keyword) => `${path} has another ${keyword}`),
    ...(direction === 'request'
      ? [
          ...['maxLength', 'maximum', 'maxItems'].filter((keyword) => isTighter(keyword, 1)),
          ...['minLength', 'minimum', 'minItems'].filter((keyword) => isTighter(keyword, -1)),
        ].map((keyword) => `${path} has a ${keyword in before ? 'tighter' : 'new'} ${keyword}`)
      : []),
    ...Object.entries(asPropertyMap(before['properties'])).flatMap(([name, schema]) =>
      findSchemaBreaks(schema, asPropertyMap(after['properties'])[name], direction, `${path}.${name}`),
    ),
    ...(before['items'] ? findSchemaBreaks(before['items'] as Schema, after['items'] as Schema | undefined, direction, `${path}[]`) : []),
    ...(typeof before['additionalProperties'] === 'object'
      ? findSchemaBreaks(
          asPropertyMap(before['additionalProperties']),
          after['additionalProperties'] as Schema | undefined,
          direction,
          `${path}{}`,
        )
      : []),
    ...variants.flatMap((variant, i) =>
      [after, ...currentVariants].some((candidate) => findSchemaBreaks(variant, candidate, direction, '').length === 0)
        ? []
        : [`${path} has lost variant ${i + 1}`],
    ),
  ]
}

const findContentBreaks = (before: unknown, after: unknown, direction: Direction, path: string): readonly string[] =>
  Object.entries(asPropertyMap(asPropertyMap(before)['content'])).flatMap(([type, { schema }]) => {
    const currentContent = asPropertyMap(asPropertyMap(after)['content'])[type]
    return currentContent
      ? findSchemaBreaks(asPropertyMap(schema), asPropertyMap(currentContent['schema']), direction, path)
      : [`${path} is no ${type}`]
  })

/** Compares the operations, tags, parameters, request bodies, and non-error responses of two OpenAPI descriptions. */
export const findApiBreaks = (before: Schema, after: Schema): readonly string[] => {
  const indexOperations = (document: Schema): Map<string, Schema> =>
    new Map(
      Object.entries(asPropertyMap((inlineRefs(document) as Schema)['paths'])).flatMap(([path, methods]) =>
        Object.entries(methods).map(([method, operation]) => [`${method} ${path.replaceAll(/\{\w+\}/g, '{}')}`, operation as Schema]),
      ),
    )
  const currentOperations = indexOperations(after)
  return [...indexOperations(before)].flatMap(([name, operation]) => {
    const currentOperation = currentOperations.get(name)
    if (!currentOperation) {
      return [`${name} is gone`]
    }
    const indexParameters = ({ parameters }: Schema) =>
      new Map(
        (toArray(parameters) as readonly Schema[])
          .filter((parameter) => parameter['in'] !== 'path')
          .map((parameter) => [`${String(parameter['in'])} ${String(parameter['name'])}`, parameter]),
      )
    const [parameters, currentParameters] = [indexParameters(operation), indexParameters(currentOperation)]
    return [
      ...findMissing(toArray(operation['tags']), toArray(currentOperation['tags'])).map((tag) => `${name} has lost the tag ${String(tag)}`),
      ...[...parameters].flatMap(([key, { schema }]) => {
        const currentParameter = currentParameters.get(key)
        return findSchemaBreaks(
          asPropertyMap(schema),
          currentParameter && asPropertyMap(currentParameter['schema']),
          'request',
          `${name} ${key}`,
        )
      }),
      ...[...currentParameters]
        .filter(([key, parameter]) => parameter['required'] && !parameters.get(key)?.['required'])
        .map(([key]) => `${name} ${key} is required`),
      ...(currentOperation['requestBody'] && asPropertyMap(currentOperation['requestBody'])['required'] && !operation['requestBody']
        ? [`${name} needs a body`]
        : []),
      ...findContentBreaks(operation['requestBody'], currentOperation['requestBody'], 'request', `${name} body`),
      ...Object.entries(asPropertyMap(operation['responses']))
        .filter(([status]) => status.startsWith('2'))
        .flatMap(([status, response]) => {
          const currentResponse = asPropertyMap(currentOperation['responses'])[status]
          return currentResponse
            ? findContentBreaks(response, currentResponse, 'answer', `${name} ${status}`)
            : [`${name} never answers ${status}`]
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
  const stripPlaceholders = (usage: string): string => usage.replaceAll(/\w+(?=[\]>])/g, '')
  /** A required argument may become optional, but not the reverse. */
  const acceptsArguments = (usage: string, earlierUsage: string): boolean => {
    const currentArguments = stripPlaceholders(usage).split(' ')
    return stripPlaceholders(earlierUsage)
      .split(' ')
      .every(
        (earlierArgument, index) =>
          earlierArgument === '' ||
          currentArguments[index] === earlierArgument ||
          (earlierArgument === '<>' && currentArguments[index] === '[]'),
      )
  }
  return Object.entries(before).flatMap(([name, command]) => {
    const currentCommand = after[name]
    if (!currentCommand) {
      return [`${name} is gone`]
    }
    const optionNames = command.options.map((option) => option.split(' ')[0])
    return [
      ...(acceptsArguments(currentCommand.arguments, command.arguments) ? [] : [`${name} takes ${currentCommand.arguments}`]),
      ...findMissing(command.options.map(stripPlaceholders), currentCommand.options.map(stripPlaceholders)).map(
        (option) => `${name} ${String(option)} is gone`,
      ),
      ...findMissing(currentCommand.mandatory ?? [], optionNames).map((option) => `${name} ${String(option)} is required`),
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
    const currentMetric = after[name]
    if (currentMetric?.type !== type) {
      return [`${name} is ${currentMetric ? `a ${currentMetric.type}` : 'gone'}`]
    }
    return currentMetric.labels.length === 0
      ? []
      : findMissing(labels, currentMetric.labels).map((label) => `${name} has no ${String(label)}`)
  })

/** Compares two JSON responses and reports missing fields, changed values, and missing items. New items may appear anywhere. */
export const findResponseBreaks = (before: unknown, after: unknown, path = ''): readonly string[] => {
  if (Array.isArray(before) && Array.isArray(after)) {
    let searchStart = 0
    return before.flatMap((item, i) => {
      const matchIndex = after.findIndex((candidate, index) => index >= searchStart && findResponseBreaks(item, candidate).length === 0)
      if (matchIndex < 0) {
        return i < after.length ? findResponseBreaks(item, after[i], `${path}[${i}]`) : [`${path}[${i}] is gone`]
      }
      searchStart = matchIndex + 1
      return []
    })
  }
  if (typeof before === 'object' && before !== null && typeof after === 'object' && after !== null) {
    return Object.entries(before).flatMap(([name, value]) =>
      name in after ? findResponseBreaks(value, asPropertyMap(after)[name], `${path}.${name}`) : [`${path}.${name} is gone`],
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
  return value && Object.fromEntries(Object.entries(value).map(([name, fieldValue]) => [name, getShape(fieldValue)]))
}
