import { tryParseJson } from './try-parse-json.js'

/** Matches a string, a punctuation character, or a number or literal in JSON. */
export const jsonTokenPattern = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},:]|[^\s"[\]{},:]+/g

/** A key or a primitive value in a callback body. */
export interface BodyValue {
  /** The name of the closest enclosing field. It is empty at the top level. */
  readonly field: string
  /** The unescaped value of a string, or the exact source text of a number or literal. */
  readonly text: string
  readonly kind: 'key' | 'string' | 'literal'
}

/**
 * Lists the keys and values in a stored body. Unlike `JSON.parse`, it keeps all digits of a long number, and all values of a repeated key.
 * A body that is not JSON is returned as one string.
 */
export const readBodyValues = (storedBody: string): readonly BodyValue[] => {
  const body = storedBody.replace(/^\uFEFF/, '')
  if (tryParseJson(body) === undefined) {
    return body === '' ? [] : [{ field: '', text: body, kind: 'string' }]
  }
  const tokens = body.match(jsonTokenPattern) ?? []
  const values: BodyValue[] = []
  const enclosingFields: string[] = []
  let field = ''
  for (const [index, token] of tokens.entries()) {
    if (token === '{' || token === '[') {
      enclosingFields.push(field)
    } else if (token === '}' || token === ']') {
      field = enclosingFields.pop()!
    } else if (tokens[index + 1] === ':') {
      field = JSON.parse(token) as string
      values.push({ field: enclosingFields.at(-1)!, text: field, kind: 'key' })
    } else if (token.startsWith('"')) {
      values.push({ field, text: JSON.parse(token) as string, kind: 'string' })
    } else if (token !== ',' && token !== ':' && token !== 'null') {
      values.push({ field, text: token, kind: 'literal' })
    }
  }
  return values
}

export const isAccountValue = ({ field, kind }: BodyValue): boolean =>
  kind !== 'key' && /(Accounts?|User_?Ids?|Identifier)(_?List)?$/i.test(field)
