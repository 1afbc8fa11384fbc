import { createContext } from 'react'
import type { Problem } from '../api/client.js'
import type { UiStrings } from '../texts/texts.js'

/** Error messages by field name. */
export type FieldErrors = ReadonlyMap<string, string>

/** The errors that a dialog shows below its fields. The message of a field becomes empty when the user edits that field. */
export const FieldErrorsContext = createContext<FieldErrors>(new Map())

/**
 * Maps the service's validation messages to texts, so that the console needs no copy of the limits. The first match wins, because a value
 * that is not a number also fails both range checks.
 */
const textsByMessage = [
  [/is required$|should not be empty$/m, 'required'],
  [/must be an integer number/, 'integer'],
  [/no more than (\d+) elements/, 'maxItems'],
  [/not be less than (-?\d+)/, 'minimum'],
  [/not be greater than (\d+)/, 'maximum'],
  [/at most (\d+) bytes/, 'maxBytes'],
  [/shorter than or equal to (\d+) characters/, 'maxCharacters'],
  [/not contain control characters/, 'controlCharacters'],
  [/not contain the account/, 'namesAccount'],
  [/^headers must be given for a move/, 'headersRequired'],
] as const

const describeMessages = (messages: readonly string[], { fieldErrors: texts }: UiStrings): string => {
  for (const [pattern, name] of textsByMessage) {
    const match = pattern.exec(messages.join('\n'))
    if (match) {
      const text = texts[name]
      return typeof text === 'string' ? text : text(Number(match[1]))
    }
  }
  const message = messages.join('; ')
  const headerName = /^headers has .*?(".*?")/.exec(message)?.[1]
  return headerName === undefined ? texts.other(message) : texts.header(message, headerName)
}

/** Returns one message for each field that the service rejected. */
export const describeFieldErrors = ({ errors = {} }: Problem, texts: UiStrings): FieldErrors =>
  new Map(Object.entries(errors).map(([field, messages]) => [field, describeMessages(messages, texts)]))

const fieldsByVendorCode: Readonly<Record<number, readonly string[]>> = {
  70107: ['newOwner', 'owner'],
  100003: ['roomId'],
  100009: ['category'],
  100010: ['roomId'],
  100011: ['roomId'],
}

/** Assigns the vendor's error to the fields that can cause it. Most error codes identify no field. */
export const describeVendorFieldErrors = ({ vendor = {} }: Problem, { problems }: UiStrings): FieldErrors =>
  new Map(fieldsByVendorCode[vendor.errorCode ?? 0]?.map((field) => [field, problems.vendorError(vendor)]))

/** Describes why the browser rejects an input. The browser's own message is in its language, which may not be the console's. */
export const describeInvalidInput = (input: HTMLInputElement, { fieldErrors: texts }: UiStrings): string => {
  const { validity, validationMessage, min, max } = input
  if (validity.valueMissing) {
    return texts.required
  }
  if (validity.rangeUnderflow) {
    return texts.minimum(Number(min))
  }
  if (validity.rangeOverflow) {
    return texts.maximum(Number(max))
  }
  return validity.customError ? validationMessage : texts.other(validationMessage)
}
