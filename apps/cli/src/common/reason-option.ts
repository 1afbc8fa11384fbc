import { isSingleLine } from '#formats'
import { UserError } from './run-command.js'

/**
 * Applies the API's rule for a reason that is stored permanently.
 * @throws UserError
 */
export const assertValidReason = (reason: string | undefined, maxBytes: number): void => {
  if (reason !== undefined && (reason.trim() === '' || !isSingleLine(reason) || Buffer.byteLength(reason) > maxBytes)) {
    throw new UserError(`--reason must be one line of text, with at most ${maxBytes} bytes.`)
  }
}
