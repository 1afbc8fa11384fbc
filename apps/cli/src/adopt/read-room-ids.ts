import { isSingleLine } from '#formats'
import { byteLength, vendorLimits } from '#live-engine'
import { readIdList } from '../lists/read-id-list.js'

/**
 * Reads the distinct room IDs from a list, a table, or JSON.
 * @throws UserError
 */
export const readRoomIds = async (file: string, encoding?: string): Promise<readonly string[]> => {
  const entries = await readIdList(
    file,
    {
      noun: 'room ID',
      outcome: 'adopted',
      header: /^(live|(live[\s_-]*)?room|房间|直播间)[\s_-]*(ids?|no\.?|number|code|编?号):?$/i,
      shortHeaders: [/^(rooms?|房间|直播间):?$/i, /^(ids?|号):?$/i],
      isStrict: false,
      validate: checkRoomId,
    },
    encoding,
  )
  return entries.map(({ id }) => id)
}

const checkRoomId = (id: string): string | undefined => {
  if (!isSingleLine(id)) {
    return 'contains control characters'
  }
  const bytes = byteLength(id)
  return bytes > vendorLimits.roomIdBytes ? `has ${bytes} bytes, but the vendor allows at most ${vendorLimits.roomIdBytes}` : undefined
}
