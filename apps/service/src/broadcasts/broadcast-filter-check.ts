import type { RoomIndex } from '#index'
import { idleTimeoutCause } from '#room'
import { validateTimeRange } from '../common/dto/time-range.js'
import type { ApiErrorResult } from '../common/errors/refusals.js'
import type { ListBroadcastsDto } from './dto/list-broadcasts.dto.js'

const documentedCauses: readonly string[] = ['DestroyByUser', idleTimeoutCause, 'Superseded']

/** Rejects the filters of the broadcast list that could only match nothing. Call it after the broadcasts are loaded. */
export const checkBroadcastFilter = (roomIndex: RoomIndex, filter: ListBroadcastsDto): ApiErrorResult | undefined => {
  const { cause, coHosted, life, owner, roomId } = filter
  if (life !== undefined && roomId === undefined) {
    return { refused: 'bad-field', field: 'life', message: 'requires roomId, because each room numbers its own broadcasts' }
  }
  if (coHosted && owner === undefined) {
    return { refused: 'bad-field', field: 'coHosted', message: 'requires owner, which names the co-host' }
  }
  if (cause !== undefined && !documentedCauses.includes(cause)) {
    const causes = [...new Set([...documentedCauses, ...roomIndex.listCauses()])]
    if (!causes.includes(cause)) {
      return { refused: 'bad-field', field: 'cause', message: `must be one of the following values: ${causes.join(', ')}` }
    }
  }
  return validateTimeRange(filter)
}
