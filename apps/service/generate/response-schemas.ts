import ts from 'typescript'

/** A JSON Schema, as far as it matters here: draft 2020-12, as OpenAPI 3.1 has it. */
export type JsonSchema = { readonly [keyword: string]: unknown }

const times = /^(?:at|.*At|since|until|after|by|time|recordedtime|occurredAfter|oldestWaiting)$/
const { TypeFlags, SymbolFlags } = ts

/**
 * Reads the answers from the code: from the type that the compiler infers, since nobody writes it down.
 * @param roots files with controllers
 * @param written types of what is sent as text that is JSON already: method → file and name of the type
 * @returns JSON Schemas: by method, and by the name of each type that has one
 */
export const readResponseSchemas = (roots: readonly string[], written: Readonly<Record<string, readonly [string, string]>>) => {
  const config = ts.readConfigFile('tsconfig.json', ts.sys.readFile).config as object
  const { options } = ts.parseJsonConfigFileContent({ ...config, files: roots, include: [] }, ts.sys, '.')
  const program = ts.createProgram([...roots, ...Object.values(written).map(([file]) => file)], options)
  const checker = program.getTypeChecker()
  const named: Record<string, JsonSchema> = {}
  const types = new Map<string, ts.Type>()

  const describe = (symbol: ts.Symbol): JsonSchema => {
    const text = ts
      .displayPartsToString(symbol.getDocumentationComment(checker))
      .replaceAll(/\s+/g, ' ')
      .replace(/ \(see `[\w-]+\.ts`\)/, '')
    const format = symbol.getJsDocTags(checker).find(({ name }) => name === 'format')
    return { ...(text && { description: text }), ...(format && { format: ts.displayPartsToString(format.text) }) }
  }
  const propertyOf = (property: ts.Symbol): JsonSchema => {
    const whole = schemaOf(checker.getTypeOfSymbol(property))
    const hasFraction = property.getJsDocTags(checker).some(({ name }) => name === 'fraction')
    const schema = hasFraction ? { ...whole, type: [whole['type']].flat().map((type) => (type === 'integer' ? 'number' : type)) } : whole
    const isText = [schema['type']].flat().includes('string') && !schema['enum']
    return { ...schema, ...(isText && times.test(property.name) && { format: 'date-time' }), ...describe(property) }
  }
  const objectOf = (type: ts.Type): JsonSchema => {
    const properties = checker.getPropertiesOfType(type).filter((one) => !(checker.getTypeOfSymbol(one).flags & TypeFlags.Undefined))
    const [index] = checker.getIndexInfosOfType(type)
    if (properties.length === 0) {
      return { type: 'object', ...(index && { additionalProperties: schemaOf(index.type) }) }
    }
    const required = properties.filter((one) => !(one.flags & SymbolFlags.Optional) && !mayBeUndefined(checker.getTypeOfSymbol(one)))
    return {
      type: 'object',
      properties: Object.fromEntries(properties.map((one) => [one.name, propertyOf(one)])),
      ...(index && index.type.aliasSymbol?.name !== 'Json' && { additionalProperties: schemaOf(index.type) }),
      ...(required.length > 0 && { required: required.map(({ name }) => name) }),
    }
  }
  const nameOf = (type: ts.Type): string | undefined => {
    const { aliasSymbol, aliasTypeArguments, symbol } = type
    if (aliasSymbol) {
      return aliasTypeArguments ? undefined : publicName(aliasSymbol)
    }
    const isOwn = symbol?.flags & SymbolFlags.Interface && !program.isSourceFileDefaultLibrary(symbol.declarations![0]!.getSourceFile())
    return isOwn && checker.getTypeArguments(type as ts.TypeReference).length === 0 ? publicName(symbol) : undefined
  }
  const referTo = (name: string, type: ts.Type): JsonSchema => {
    if ((types.get(name) ?? type) !== type) {
      throw new Error(`two types are called ${name}`)
    }
    if (!types.has(name)) {
      types.set(name, type)
      named[name] = { ...objectOf(type), ...describe(type.aliasSymbol ?? type.symbol) }
    }
    return { $ref: `#/components/schemas/${name}` }
  }
  const schemaOf = (type: ts.Type): JsonSchema => {
    if (type.aliasSymbol?.name === 'Json') {
      return {}
    }
    if (type.symbol?.name === 'JsonText') {
      return schemaOf(checker.getTypeArguments(type as ts.TypeReference)[0]!)
    }
    if (type.flags & TypeFlags.BooleanLike) {
      return { type: 'boolean' }
    }
    if (type.isUnion()) {
      return unionOf(type.types.filter(({ flags }) => !(flags & TypeFlags.Undefined)).map(schemaOf))
    }
    if (type.isLiteral()) {
      return { type: typeof type.value, enum: [type.value] }
    }
    if (type.flags & TypeFlags.StringLike) {
      return { type: 'string' }
    }
    if (type.flags & TypeFlags.NumberLike) {
      return { type: 'integer' }
    }
    if (type.flags & TypeFlags.Null) {
      return { type: 'null' }
    }
    if (!(type.flags & (TypeFlags.Object | TypeFlags.Intersection))) {
      return {}
    }
    if (checker.isArrayLikeType(type)) {
      return { type: 'array', items: schemaOf(type.getNumberIndexType()!) }
    }
    const name = nameOf(type)
    return name === undefined ? objectOf(type) : referTo(name, type)
  }

  const byMethod = new Map<string, JsonSchema | undefined>()
  const answerOf = (method: ts.MethodDeclaration): JsonSchema | undefined => {
    const name = method.name.getText()
    const [file, of] = written[name] ?? []
    const symbol = file && checker.getSymbolAtLocation(program.getSourceFile(file)!)
    if (symbol) {
      return schemaOf(checker.getDeclaredTypeOfSymbol(checker.getExportsOfModule(symbol).find((one) => one.name === of)!))
    }
    const type = checker.getAwaitedType(checker.getSignatureFromDeclaration(method)!.getReturnType())!
    return type.flags & TypeFlags.Void ? undefined : schemaOf(type)
  }
  for (const root of roots) {
    ts.forEachChild(program.getSourceFile(root)!, (node) => {
      if (!ts.isClassDeclaration(node) || !node.name?.text.endsWith('Controller')) {
        return
      }
      for (const member of node.members) {
        if (ts.isMethodDeclaration(member) && ts.getDecorators(member)) {
          byMethod.set(member.name.getText(), withName(member.name.getText(), answerOf(member), named))
        }
      }
    })
  }
  return { byMethod, named }
}

/** A schema is named after its type, without the prefix `Presented`. The JSDoc tag `@schemaName` keeps a released name after a rename. */
const publicName = (symbol: ts.Symbol): string => {
  const tag = symbol.getJsDocTags().find(({ name }) => name === 'schemaName')
  return tag ? ts.displayPartsToString(tag.text) : symbol.name.replace(/^Presented/, '')
}

/** Shapes that have no name in the code get that of their operation, so that those of generated clients have one. */
const withName = (method: string, schema: JsonSchema | undefined, named: Record<string, JsonSchema>): JsonSchema | undefined => {
  const { properties, ...rest } = schema ?? {}
  if (!properties) {
    return schema
  }
  const short = method.replace(/^(get|list)/, '')
  const name = short[0]!.toUpperCase() + short.slice(1)
  const hoisted = (suffix: string, shape: JsonSchema): JsonSchema => {
    named[name + suffix] = shape
    return { $ref: `#/components/schemas/${name}${suffix}` }
  }
  const { items, ...others } = properties as Readonly<Record<string, JsonSchema>>
  if (!items) {
    return hoisted(short === method ? 'Answer' : '', schema!)
  }
  const item = items['items'] as JsonSchema
  return item['$ref'] ? schema : { ...rest, properties: { items: { ...items, items: hoisted('Item', item) }, ...others } }
}

const mayBeUndefined = (type: ts.Type): boolean => type.isUnion() && type.types.some(({ flags }) => flags & TypeFlags.Undefined)

/** One schema where the members are of the plain kinds; else any of them. */
const unionOf = (members: readonly JsonSchema[]): JsonSchema => {
  const different = [...new Map(members.map((one) => [JSON.stringify(one), one])).values()]
  if (different.length === 1) {
    return different[0]!
  }
  const rest = different.filter((one) => one['type'] !== 'null')
  const values = rest.flatMap((one) => (one['enum'] as unknown[] | undefined) ?? [])
  const orNull = rest.length < different.length ? ['null'] : []
  if (rest.every((one) => one['enum'])) {
    const kinds = [...new Set(rest.map((one) => one['type'])), ...orNull]
    return { type: kinds.length === 1 ? kinds[0] : kinds, enum: [...values, ...orNull.map(() => null)] }
  }
  const [only] = rest
  if (rest.length === 1 && only!['type']) {
    return { ...only, type: [only!['type'], ...orNull].flat() }
  }
  return { anyOf: different }
}
