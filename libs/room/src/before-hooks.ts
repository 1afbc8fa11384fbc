/**
 * A before-hook asks the application for permission, and the vendor waits for the response. Applications charge for gifts in these
 * hooks, so sending one twice charges twice.
 */
export const isBeforeHookCommand = (command: unknown): boolean => typeof command === 'string' && /\.CallbackBefore/i.test(command)

/** Avoids parsing most bodies: JSON can only spell the name literally or with `\u` escapes of ASCII characters. */
const mayNameBeforeHook = /\.CallbackBefore|\\u00[2-7]/i

/**
 * Checks the command in the query and the command in the body, because a backend may dispatch on either.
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
