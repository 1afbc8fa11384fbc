export type HeaderLinesResult =
  | { readonly headers: Readonly<Record<string, string>> }
  /** `line` counts from 1. A problem never quotes its line, which may be a secret. */
  | { readonly problem: 'not-a-header'; readonly line: number }
  | { readonly problem: 'repeated' | 'no-credential'; readonly line: number; readonly name: string }

/** A Chinese keyboard types the full-width colon. A name does not begin with a brace, but a JSON object does. */
const headerLinePattern = /^([^:：{][^:：]*)[:：](.*)$/s

/** Only the end of a name says what the value is: `X-Auth-Token` is a credential, and `X-Token-Type` is not. */
const credentialNamePattern = /(auth|authorization|authentication|key|token|secret|password|credentials?)$/i
/** What remains of `Bearer $TOKEN` if the shell has no such variable, or does not expand it. */
const missingCredentialPattern =
  /^(bearer|basic|token|splunk|apikey|api-key)?\s*(|\$\{\w+\}|\$(env:)?[a-z_]+_(token|key|secret)|%\w+_\w+%)$/i

const lacksCredential = (name: string, value: string): boolean => credentialNamePattern.test(name) && missingCredentialPattern.test(value)

/**
 * Reads lines of the form `Name: value`, and skips blank lines and those that begin with `#`. It rejects a credential that is
 * evidently missing, because no value is shown again, and leaves the other rules to the service.
 */
export const parseHeaderLines = (text: string): HeaderLinesResult => {
  const entriesByName = new Map<string, readonly [name: string, value: string]>()
  for (const [index, rawLine] of text.split(/\r\n?|\n/).entries()) {
    // Windows' `echo` keeps the quotes around its argument.
    const content = rawLine.trim().replace(/^(["'])(.*)\1$/, '$2')
    if (content === '' || content.startsWith('#')) {
      continue
    }
    const [, rawName, value] = headerLinePattern.exec(content) ?? []
    if (rawName === undefined || value === undefined) {
      return { problem: 'not-a-header', line: index + 1 }
    }
    const name = rawName.trim()
    if (entriesByName.has(name.toLowerCase())) {
      return { problem: 'repeated', line: index + 1, name }
    }
    if (lacksCredential(name, value.trim())) {
      return { problem: 'no-credential', line: index + 1, name }
    }
    entriesByName.set(name.toLowerCase(), [name, value.trim()])
  }
  return { headers: Object.fromEntries(entriesByName.values()) }
}
