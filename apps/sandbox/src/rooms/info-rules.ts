import { fitsByteLimit, vendorLimits } from '#live-engine/wire'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import type { SandboxRoomInfo } from './room.js'

/** Throws the refusal of a value that does not fit. */
type Rule = (value: unknown, name: string) => void

const text =
  (limit: number): Rule =>
  (value, name) => {
    if (typeof value !== 'string') {
      throw invalidParameterError(`${name} must be a string`)
    }
    if (!fitsByteLimit(value, limit)) {
      throw invalidParameterError(`${name} is longer than ${limit} bytes`)
    }
  }
const flag: Rule = (value, name) => {
  if (typeof value !== 'boolean') {
    throw invalidParameterError(`${name} must be a boolean`)
  }
}
const integer =
  (lowest: number): Rule =>
  (value, name) => {
    if (!Number.isSafeInteger(value) || Number(value) < lowest) {
      throw invalidParameterError(`${name} must be an integer of at least ${lowest}`)
    }
  }

/** Limits in bytes as the create and update pages print them (tc 647/63401, cn 647/110037); none is printed for CustomInfo. */
const rules: Readonly<Record<keyof SandboxRoomInfo, Rule>> = {
  RoomName: text(vendorLimits.roomNameBytes),
  CoverURL: text(vendorLimits.coverUrlBytes),
  BackgroundURL: text(200),
  Notice: text(vendorLimits.noticeBytes),
  CustomInfo: text(4096),
  SeatTemplate: text(64),
  MaxMemberCount: integer(1),
  MaxSeatCount: integer(0),
  ActivityStatus: integer(Number.MIN_SAFE_INTEGER),
  IsMessageDisabled: flag,
  IsPublicVisible: flag,
  IsSeatEnabled: flag,
  IsUnlimitedRoomEnabled: flag,
  IsCloudRecordEnabled: flag,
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
export const creatableFields = allFields.filter((name) => name !== 'Notice')
const fixed: readonly (keyof SandboxRoomInfo)[] = ['BackgroundURL', 'SeatTemplate', 'MaxSeatCount', 'IsSeatEnabled', 'IsCloudRecordEnabled']
export const updatableFields = allFields.filter((name) => !fixed.includes(name))

/** Takes the named fields that are there, checked. Fields of other names are passed over, as the vendor does with what it does not know. */
export function readRoomInfoFields(source: Record<string, unknown>, names: readonly (keyof SandboxRoomInfo)[]): Partial<SandboxRoomInfo> {
  const given = names.filter((name) => source[name] !== undefined)
  for (const name of given) {
    rules[name](source[name], name)
  }
  return Object.fromEntries(given.map((name) => [name, source[name]]))
}

/** RoomId: 1 to 48 bytes of printable ASCII (trtc 60027, code -2105). */
export function readRoomId(value: unknown): string {
  if (typeof value !== 'string') {
    throw invalidParameterError('RoomId must be a string')
  }
  if (!/^[\x20-\x7e]{1,48}$/.test(value)) {
    throw invalidParameterError('RoomId must be 1 to 48 bytes of printable ASCII')
  }
  return value
}
