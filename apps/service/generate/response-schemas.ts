import ts from 'typescript'

/** A loosely typed JSON Schema, in draft 2020-12, which OpenAPI 3.1 uses. */
export type JsonSchema = { readonly [keyword: string]: unknown }

const timestampFieldNames = /^(?:at|.*At|since|until|after|by|time|recordedtime|occurredAfter|oldestWaiting)$/
const { TypeFlags, SymbolFlags } = ts

/**
 * Derives response schemas from the return types of controller methods, whether they are declared or inferred.
 * @param roots The files that contain controllers.
 * @param typeOverrides For methods that send pre-serialized JSON, the file and name of the response type, by method name.
 * @returns the JSON Schemas by method name, and those of all named types by type name.
 */
export const readResponseSchemas = (roots: readonly string[], typeOverrides: Readonly<Record<string, readonly [string, string]>>) => {
  const config = ts.readConfigFile('tsconfig.json', ts.sys.readFile).config as object
  const { options } = ts.parseJsonConfigFileContent({ ...config, files: roots, include: [] }, ts.sys, '.')
  const program = ts.createProgram([...roots, ...Object.values(typeOverrides).map(([file]) => file)], options)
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
  const toPropertySchema = (property: ts.Symbol): JsonSchema => {
    const baseSchema = toSchema(checker.getTypeOfSymbol(property))
    const hasFraction = property.getJsDocTags(checker).some(({ name }) => name === 'fraction')
    const schema = hasFraction
      ? { ...baseSchema, type: [baseSchema['type']].flat().map((type) => (type === 'integer' ? 'number' : type)) }
      : baseSchema
    const isString = [schema['type']].flat().includes('string') && !schema['enum']
    return { ...schema, ...(isString && timestampFieldNames.test(property.name) && { format: 'date-time' }), ...describe(property) }
  }
  const toObjectSchema = (type: ts.Type): JsonSchema => {
    const properties = checker.getPropertiesOfType(type).filter((item) => !(checker.getTypeOfSymbol(item).flags & TypeFlags.Undefined))
    const [index] = checker.getIndexInfosOfType(type)
    if (properties.length === 0) {
      return { type: 'object', ...(index && { additionalProperties: toSchema(index.type) }) }
    }
    const required = properties.filter((item) => !(item.flags & SymbolFlags.Optional) && !mayBeUndefined(checker.getTypeOfSymbol(item)))
    return {
      type: 'object',
      properties: Object.fromEntries(properties.map((item) => [item.name, toPropertySchema(item)])),
      ...(index && index.type.aliasSymbol?.name !== 'Json' && { additionalProperties: toSchema(index.type) }),
      ...(required.length > 0 && { required: required.map(({ name }) => name) }),
    }
  }
  const getSchemaName = (type: ts.Type): string | undefined => {
    const { aliasSymbol, aliasTypeArguments, symbol } = type
    if (aliasSymbol) {
      // Generated clients name an inline schema after its operation, so a schema that was released inline must stay inline.
      const isInline = aliasTypeArguments !== undefined || aliasSymbol.getJsDocTags().some(({ name }) => name === 'inlineSchema')
      return isInline ? undefined : getPublicName(aliasSymbol)
    }
    const isOwn = symbol?.flags & SymbolFlags.Interface && !program.isSourceFileDefaultLibrary(symbol.declarations![0]!.getSourceFile())
    return isOwn && checker.getTypeArguments(type as ts.TypeReference).length === 0 ? getPublicName(symbol) : undefined
  }
  const referTo = (name: string, type: ts.Type): JsonSchema => {
    if ((types.get(name) ?? type) !== type) {
      throw new Error(`Two types are named ${name}. Rename one, or give it a @schemaName tag.`)
    }
    if (!types.has(name)) {
      types.set(name, type)
      named[name] = { ...toObjectSchema(type), ...describe(type.aliasSymbol ?? type.symbol) }
    }
    return { $ref: `#/components/schemas/${name}` }
  }
  const toSchema = (type: ts.Type): JsonSchema => {
    if (type.aliasSymbol?.name === 'Json') {
      return {}
    }
    if (type.symbol?.name === 'SerializedJson') {
      return toSchema(checker.getTypeArguments(type as ts.TypeReference)[0]!)
    }
    if (type.flags & TypeFlags.BooleanLike) {
      return { type: 'boolean' }
    }
    if (type.isUnion()) {
      return toUnionSchema(type.types.filter(({ flags }) => !(flags & TypeFlags.Undefined)).map(toSchema))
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
      return { type: 'array', items: toSchema(type.getNumberIndexType()!) }
    }
    const name = getSchemaName(type)
    return name === undefined ? toObjectSchema(type) : referTo(name, type)
  }

  const byMethod = new Map<string, JsonSchema | undefined>()
  const getResponseSchema = (method: ts.MethodDeclaration): JsonSchema | undefined => {
    const name = method.name.getText()
    const [file, typeName] = typeOverrides[name] ?? []
    const symbol = file && checker.getSymbolAtLocation(program.getSourceFile(file)!)
    if (symbol) {
      return toSchema(checker.getDeclaredTypeOfSymbol(checker.getExportsOfModule(symbol).find((item) => item.name === typeName)!))
    }
    const type = checker.getAwaitedType(checker.getSignatureFromDeclaration(method)!.getReturnType())!
    return type.flags & TypeFlags.Void ? undefined : toSchema(type)
  }
  for (const root of roots) {
    ts.forEachChild(program.getSourceFile(root)!, (node) => {
      if (!ts.isClassDeclaration(node) || !node.name?.text.endsWith('Controller')) {
        return
      }
      for (const member of node.members) {
        if (ts.isMethodDeclaration(member) && ts.getDecorators(member)) {
          byMethod.set(member.name.getText(), nameAnonymousSchema(member.name.getText(), getResponseSchema(member), named))
        }
      }
    })
  }
  return { byMethod, named }
}

/** A schema is named after its type, without the prefix `Presented`. The JSDoc tag `@schemaName` keeps a released name after a rename. */
const getPublicName = (symbol: ts.Symbol): string => {
  const tag = symbol.getJsDocTags().find(({ name }) => name === 'schemaName')
  return tag ? ts.displayPartsToString(tag.text) : symbol.name.replace(/^Presented/, '')
}

/** Names an anonymous response type after its operation, so that generated clients have a name for it. */
const nameAnonymousSchema = (method: string, schema: JsonSchema | undefined, named: Record<string, JsonSchema>): JsonSchema | undefined => {
  const { properties, ...rest } = schema ?? {}
  if (!properties) {
    return schema
  }
  const short = method.replace(/^(get|list)/, '')
  const name = short[0]!.toUpperCase() + short.slice(1)
  const hoist = (suffix: string, shape: JsonSchema): JsonSchema => {
    named[name + suffix] = shape
    return { $ref: `#/components/schemas/${name}${suffix}` }
  }
  const { items, ...others } = properties as Readonly<Record<string, JsonSchema>>
  // The `Answer` suffix must stay, because these schema names are part of the public API.
  if (!items) {
    return hoist(short === method ? 'Answer' : '', schema!)
  }
  const item = items['items'] as JsonSchema
  return item['$ref'] ? schema : { ...rest, properties: { items: { ...items, items: hoist('Item', item) }, ...others } }
}

const mayBeUndefined = (type: ts.Type): boolean => type.isUnion() && type.types.some(({ flags }) => flags & TypeFlags.Undefined)

/**
 * Merges a union of enums, or of one type and null, into a single schema. A nullable reference becomes `oneOf`, because NSwag reads no
 * other form as nullable. Any other union becomes `anyOf`, because its members may overlap.
 */
const toUnionSchema = (members: readonly JsonSchema[]): JsonSchema => {
  const distinct = [...new Map(members.map((item) => [JSON.stringify(item), item])).values()]
  if (distinct.length === 1) {
    return distinct[0]!
  }
  const rest = distinct.filter((item) => item['type'] !== 'null')
  const values = rest.flatMap((item) => (item['enum'] as unknown[] | undefined) ?? [])
  const orNull = rest.length < distinct.length ? ['null'] : []
  if (rest.every((item) => item['enum'])) {
    const kinds = [...new Set(rest.map((item) => item['type'])), ...orNull]
    return { type: kinds.length === 1 ? kinds[0] : kinds, enum: [...values, ...orNull.map(() => null)] }
  }
  const [only] = rest
  if (rest.length === 1 && only!['type']) {
    return { ...only, type: [only!['type'], ...orNull].flat() }
  }
  return rest.length === 1 && only!['$ref'] ? { oneOf: distinct } : { anyOf: distinct }
}
