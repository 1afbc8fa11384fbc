import { Param } from '@nestjs/common'
import { ApiParam } from '@nestjs/swagger'
import { invalid } from '#platform'

/**
 * A parameter of the path, which comes in percent-decoded: checks it, and describes it on the API page.
 * @param flawOf what keeps a text from being one; undefined: nothing
 */
export const PathParameter =
  (name: string, description: string, flawOf: (text: string) => string | undefined): ParameterDecorator =>
  (target, method, index) => {
    const transform = (text: string): string => {
      const flaw = flawOf(text)
      if (flaw !== undefined) throw invalid(name, flaw)
      return text
    }
    Param(name, { transform })(target, method, index)
    ApiParam({ name, type: String, description })(target, method!, Object.getOwnPropertyDescriptor(target, method!)!)
  }

/** The vendor's limit for a room id, in bytes of UTF-8. */
const maxRoomId = 48

/** Says why a text cannot be a room id; undefined: it can. */
export const checkRoomId = (roomId: string): string | undefined => {
  if (Buffer.byteLength(roomId) > maxRoomId) return `must be at most ${maxRoomId} bytes`
  return /\p{Cc}/u.test(roomId) || roomId === '' ? 'must not be empty or hold control characters' : undefined
}

export const RoomId = () => PathParameter('roomId', 'Room id, percent-encoded. At most 48 bytes.', checkRoomId)
