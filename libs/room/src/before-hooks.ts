/**
 * True for a before-hook: a callback in which the vendor asks the application for permission and waits for the response. Applications
 * charge for gifts in these hooks, so delivering one twice would charge the user twice.
 */
export const isBeforeHookCommand = (command: unknown): boolean => typeof command === 'string' && /\.CallbackBefore/i.test(command)

/** A quick test that avoids parsing most request bodies. It matches the command name, or any `\u` escape that could be hiding the name. */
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
