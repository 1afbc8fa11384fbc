import { homedir } from 'node:os'
import { join } from 'node:path'

const quotedValue = /^(?:"([^"]*)"|'([^']*)'|“([^”]*)”|‘([^’]*)’)$/

/** Removes surrounding whitespace and quotes. A shell removes the quotes itself, but `docker run --env-file` and cmd.exe keep them. */
export const unquote = (rawValue: string): string => {
  const value = rawValue.trim()
  const match = quotedValue.exec(value)
  return match ? unquote(match.slice(1).join('')) : value
}

/** Checks for a quote that `unquote` did not remove because it does not enclose the whole value, as in `"data" # comment`. */
export const hasStrayQuote = (value: string): boolean => /^["'`“‘]|["”]$/.test(value)

/** Checks for `${NAME}`, and for the `$(NAME)` that Kubernetes leaves in place if the variable is undefined. */
export const hasPlaceholder = (value: string): boolean => /\$\{[^}]*\}|\$\([A-Za-z_]\w*\)/.test(value)

/**
 * Checks a path for other kinds of unexpanded shell or template syntax: `$HOME/ledger`, `%APPDATA%\ledger`, `{DATA_DIR}/ledger.db`,
 * `~user/ledger`, `./~/ledger`, or a trailing comment.
 */
export const hasShellSyntax = (path: string): boolean => /\$[A-Za-z_{(]|\{[A-Z_]+\}|(^|[/\\])%\w+%|^~[^/\\]|[/\\]~[/\\]|\s#/.test(path)

export const expandHomeDirectory = (path: string): string => (/^~($|[/\\])/.test(path) ? join(homedir(), path.slice(1)) : path)
