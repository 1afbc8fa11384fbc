import { fitsByteLimit, vendorLimits } from '#live-engine/wire'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import type { SandboxRoomInfo } from './room.js'

/** Throws a `VendorApiError` if the value is invalid. */
type Rule = (value: unknown, name: string) => void

const stringRule =
  (limit: number): Rule =>
  (value, name) => {
    if (typeof value !== 'string') {
      throw invalidParameterError(`${name} must be a string`)
    }
    if (!fitsByteLimit(value, limit)) {
      throw invalidParameterError(`${name} is longer than ${limit} bytes`)
    }
  }
const booleanRule: Rule = (value, name) => {
  if (typeof value !== 'boolean') {
    throw invalidParameterError(`${name} must be a boolean`)
  }
}
const integerRule =
  (min: number): Rule =>
  (value, name) => {
    if (!Number.isSafeInteger(value) || Number(value) < min) {
      throw invalidParameterError(`${name} must be an integer of at least ${min}`)
    }
  }

/** The seat templates that the vendor documents. Its SDK uses the spelling `Karaoke`, and its manual also uses `karaoke`. */
const seatTemplates = [
  'VideoDynamicGrid9Seats',
  'VideoDynamicFloat7Seats',
  'VideoFixedGrid9Seats',
  'VideoFixedFloat7Seats',
  'VideoLandscape4Seat',
  'AudioSalon',
  'Karaoke',
  'karaoke',
]

/**
 * The validation rule for each room field. The byte limits are the vendor's (see https://www.tencentcloud.com/document/product/647/63401,
 * https://cloud.tencent.com/document/product/647/110037). The vendor specifies no limit for `CustomInfo`.
 */
const rules: Readonly<Record<keyof SandboxRoomInfo, Rule>> = {
  RoomName: stringRule(vendorLimits.roomNameBytes),
  CoverURL: stringRule(vendorLimits.coverUrlBytes),
  BackgroundURL: stringRule(200),
  Notice: stringRule(vendorLimits.noticeBytes),
  CustomInfo: stringRule(4096),
  SeatTemplate: (value, name) => {
    if (typeof value !== 'string' || !seatTemplates.includes(value)) {
      throw invalidParameterError(`${name} must be one of ${seatTemplates.join(', ')}`)
    }
  },
  MaxMemberCount: integerRule(1),
  MaxSeatCount: integerRule(0),
  ActivityStatus: integerRule(Number.MIN_SAFE_INTEGER),
  IsMessageDisabled: booleanRule,
  IsPublicVisible: booleanRule,
  IsSeatEnabled: booleanRule,
  IsUnlimitedRoomEnabled: booleanRule,
  IsCloudRecordEnabled: booleanRule,
  TakeSeatMode: (value, name) => {
    if (value !== 'FreeToTake' && value !== 'ApplyToTake') {
      throw invalidParameterError(`${name} must be FreeToTake or ApplyToTake`)
    }
  },
  Category: (value, name) => {
    if (!Array.isArray(value) || !value.every(Number.isSafeInteger)) {
      throw invalidParameterError(`${name} must be an array of integers`)
    }
    if (value.length > vendorLimits.categoryItems) {
      throw new VendorApiError(100009, `${name} has more than ${vendorLimits.categoryItems} tags`)
    }
  },
}

const allFields = Object.keys(rules) as (keyof SandboxRoomInfo)[]
export const roomCreationFields = allFields.filter((name) => name !== 'Notice')
const createOnlyFields: readonly (keyof SandboxRoomInfo)[] = [
  'BackgroundURL',
  'SeatTemplate',
  'MaxSeatCount',
  'IsSeatEnabled',
  'IsCloudRecordEnabled',
]
export const updatableFields = allFields.filter((name) => !createOnlyFields.includes(name))

/** Validates and returns the fields listed in `names`, skipping any that are missing. Like the vendor, it ignores all other fields. */
export function readRoomInfoFields(source: Record<string, unknown>, names: readonly (keyof SandboxRoomInfo)[]): Partial<SandboxRoomInfo> {
  const presentNames = names.filter((name) => source[name] !== undefined)
  for (const name of presentNames) {
    rules[name](source[name], name)
  }
  return Object.fromEntries(presentNames.map((name) => [name, source[name]]))
}

/** Validates a room ID, which must be 1 to 48 bytes of printable ASCII (see https://trtc.io/document/60027, code -2105). */
export function readRoomId(value: unknown): string {
  if (typeof value !== 'string') {
    throw invalidParameterError('RoomId must be a string')
  }
  if (!/^[\x20-\x7e]{1,48}$/.test(value)) {
    throw invalidParameterError('RoomId must be 1 to 48 bytes of printable ASCII')
  }
  return value
}
