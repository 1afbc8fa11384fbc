import { invalidFieldProblem } from '../problems/problem.js'

const maxBytes = 128

/**
 * Reads the name in `On-Behalf-Of`, which is percent-encoded UTF-8. Raw bytes beyond ASCII are invalid, because clients differ in how they
 * encode them.
 * @returns undefined if the value is invalid.
 */
export const parseOnBehalfOf = (header: string | readonly string[]): string | undefined => {
  const value = String(header)
  try {
    const name = decodeURIComponent(value).trim()
    const isInvalid = /\P{ASCII}/u.test(value) || name === '' || Buffer.byteLength(name) > maxBytes || /[\p{Cc}\p{Zl}\p{Zp}]/u.test(name)
    return isInvalid ? undefined : name
  } catch {
    return undefined
  }
}

/** @throws Problem 400 if `parseOnBehalfOf` finds no valid name. */
export const readOnBehalfOf = (header: string | readonly string[]): string => {
  const name = parseOnBehalfOf(header)
  if (name === undefined) {
    throw invalidFieldProblem(
      'On-Behalf-Of',
      `must be 1 to ${maxBytes} bytes of printable UTF-8, with % and non-ASCII characters percent-encoded`,
    )
  }
  return name
}
