/**
 * True if the callback command names a before-hook. In a before-hook, the vendor asks the application for permission and waits for the
 * response. Applications charge for gifts in these hooks, so forwarding a hook twice would charge the user twice.
 */
export const isBeforeHookCommand = (command: unknown): boolean => typeof command === 'string' && /\.CallbackBefore/i.test(command)

/**
 * A quick test that avoids parsing most request bodies. It matches `.CallbackBefore`, and any `\u` escape that could encode part of that
 * string.
 */
const mayNameBeforeHook = /\.CallbackBefore|\\u00[2-7]/i

/**
 * True if a callback is a before-hook, in which the vendor asks for permission. The command name is checked in both the query string and
 * the body, because a backend may route by either value.
 * @param body The decompressed request body. It does not have to be valid JSON.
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
