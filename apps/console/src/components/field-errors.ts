import { createContext } from 'react'
import type { Problem } from '../api/client.js'
import { capitalize } from '../texts/format.js'
import type { UiStrings } from '../texts/texts.js'

/** Error messages by field name. */
export type FieldErrors = ReadonlyMap<string, string>

/** The errors that a dialog shows below its fields. The message of a field becomes empty when the user edits that field. */
export const FieldErrorsContext = createContext<FieldErrors>(new Map())

/** The text for each code of a violation. The first match wins, because a value that is not a number also fails both range checks. */
const textsByCode = [
  ['required', 'required'],
  ['isNotEmpty', 'required'],
  ['isNotBlank', 'required'],
  ['isInt', 'integer'],
  ['arrayMaxSize', 'maxItems'],
  ['min', 'minimum'],
  ['max', 'maximum'],
  ['maxBytes', 'maxBytes'],
  ['maxLength', 'maxCharacters'],
  ['noControlCharacters', 'controlCharacters'],
  ['isPast', 'notPast'],
  ['isPosition', 'position'],
  ['namesAccount', 'namesAccount'],
  ['isPlaceholder', 'isPlaceholder'],
  ['headersRequired', 'headersRequired'],
  ['isUrl', 'url'],
  ['noCredentials', 'urlCredentials'],
  ['isHttps', 'urlScheme'],
  ['isPublicHost', 'urlHost'],
] as const

const describeField = (field: string, { errors, violations }: Problem, { fieldErrors: texts }: UiStrings): string => {
  const findViolation = (wanted: string) => violations?.[field]?.find(({ code }) => code === wanted)
  const [code, name] = textsByCode.find(([candidate]) => findViolation(candidate)) ?? []
  if (code && name) {
    const text = texts[name]
    return typeof text === 'string' ? text : text(findViolation(code)!.limit!)
  }
  // A message can begin with the field's API name, which the label replaces.
  const message = errors![field]!.map((text) => (text.startsWith(`${field} `) ? text.slice(field.length + 1) : text)).join('; ')
  const headerName = findViolation('areCustomHeaders') && /".*?"/.exec(message)?.[0]
  return headerName ? texts.header(capitalize(message), headerName) : texts.other(capitalize(message))
}

/** Returns one message for each field that the service rejected. */
export const describeFieldErrors = (problem: Problem, texts: UiStrings): FieldErrors =>
  new Map(Object.keys(problem.errors ?? {}).map((field) => [field, describeField(field, problem, texts)]))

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

/** True if a field has only spaces, and is required or was edited. The browser accepts that. */
export const isBlank = ({ value, defaultValue, required }: HTMLInputElement): boolean =>
  /^\s+$/.test(value) && (required || value !== defaultValue)

/** Describes why the browser rejects an input. The browser's own message is in its language, which may not be the console's. */
export const describeInvalidInput = (input: HTMLInputElement, { fieldErrors: texts }: UiStrings): string => {
  const { validity, validationMessage, min, max } = input
  if (validity.valueMissing || isBlank(input)) {
    return input.required ? texts.required : texts.blank
  }
  if (validity.patternMismatch) {
    return input.title
  }
  if (validity.typeMismatch) {
    return texts.url
  }
  if (validity.rangeUnderflow) {
    return texts.minimum(Number(min))
  }
  if (validity.rangeOverflow) {
    return texts.maximum(Number(max))
  }
  return validity.customError ? validationMessage : texts.integer
}
