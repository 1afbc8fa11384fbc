import { Param } from '@nestjs/common'
import { ApiParam } from '@nestjs/swagger'
import { invalidFieldProblem } from '#platform'

/**
 * Injects a percent-decoded path parameter, validates it, and describes it in the OpenAPI document.
 * @param validate Returns an error message, or undefined if the value is valid.
 */
export const PathParameter =
  (name: string, description: string, validate: (value: string) => string | undefined): ParameterDecorator =>
  (target, method, index) => {
    const transform = (value: string): string => {
      const message = validate(value)
      if (message !== undefined) {
        throw invalidFieldProblem(name, message)
      }
      return value
    }
    Param(name, { transform })(target, method, index)
    ApiParam({ name, type: String, description })(target, method!, Object.getOwnPropertyDescriptor(target, method!)!)
  }

/** The maximum room ID length that the vendor allows, in UTF-8 bytes. */
export const maxRoomIdBytes = 48

/**
 * Replaces each alias of an erased account (`erased:N`) with one character, so that the length of a room ID can be validated. An alias can
 * make the ID longer than the vendor allows.
 */
export const collapseErasureAliases = (roomId: string): string => roomId.replace(/erased(?::|%3A)\d{1,10}/g, '_')

/** Returns an error message, or undefined if the room ID is valid. */
export const validateRoomId = (roomId: string): string | undefined => {
  if (Buffer.byteLength(collapseErasureAliases(roomId)) > maxRoomIdBytes) {
    return `must be at most ${maxRoomIdBytes} bytes`
  }
  return /\p{Cc}/u.test(roomId) || roomId === '' ? 'must not be empty or contain control characters' : undefined
}

export const RoomIdParam = (): ParameterDecorator =>
  PathParameter(
    'roomId',
    'Room ID, percent-encoded. At most 48 bytes. The ID can be longer if an erasure replaced an account ID in it with a pseudonym.',
    validateRoomId,
  )
