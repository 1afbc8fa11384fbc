/**
 * True for a before-hook: a callback in which the vendor asks the application for permission and waits for the response. Applications
 * charge for gifts in these hooks, so delivering one twice would charge the user twice.
 */
export const isBeforeHookCommand = (command: unknown): boolean => typeof command === 'string' && /\.CallbackBefore/i.test(command)

/** A cheap prefilter that avoids parsing most bodies. In JSON, the command name must appear either literally or with `\u` escapes. */
const mayNameBeforeHook = /\.CallbackBefore|\\u00[2-7]/i

/**
 * Checks the callback command in both the query string and the body, because a backend may dispatch on either one.
 * @param body decompressed; it does not have to be valid JSON
 */
export const isBeforeHook = (queryCommand: string | undefined, body: string): boolean =>
  isBeforeHookCommand(queryCommand) || (mayNameBeforeHook.test(body) && isBeforeHookCommand(readCommand(body)))

const readCommand = (body: string): unknown => {
  try {
    const parsed = JSON.parse(body.replace(/^\uFEFF/, '')) as { readonly CallbackCommand?: unknown } | null
    return parsed?.CallbackCommand
  } catch {
    return undefined
  }
}
