import { fitsBytes, limits } from '#live-engine/wire'
import { illegal, Refusal } from '../refusal.js'
import type { RoomInfo } from './room.js'

/** Throws the refusal of a value that does not fit. */
type Rule = (value: unknown, name: string) => void

const text =
  (limit: number): Rule =>
  (value, name) => {
    if (typeof value !== 'string') throw illegal(`${name} must be a string`)
    if (!fitsBytes(value, limit)) throw illegal(`${name} is longer than ${limit} bytes`)
  }
const flag: Rule = (value, name) => {
  if (typeof value !== 'boolean') throw illegal(`${name} must be a boolean`)
}
const integer =
  (lowest: number): Rule =>
  (value, name) => {
    if (!Number.isSafeInteger(value) || Number(value) < lowest) throw illegal(`${name} must be an integer of at least ${lowest}`)
  }

/** Limits in bytes as the create and update pages print them (tc 647/63401, cn 647/110037); none is printed for CustomInfo. */
const rules: Readonly<Record<keyof RoomInfo, Rule>> = {
  RoomName: text(limits.roomNameBytes),
  CoverURL: text(limits.coverUrlBytes),
  BackgroundURL: text(200),
  Notice: text(limits.noticeBytes),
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
    if (value !== 'FreeToTake' && value !== 'ApplyToTake') throw illegal(`${name} must be FreeToTake or ApplyToTake`)
  },
  Category: (value, name) => {
    if (!Array.isArray(value) || !value.every(Number.isSafeInteger)) throw illegal(`${name} must be an array of integers`)
    if (value.length > limits.categoryItems) throw new Refusal(100009, `${name} has more than ${limits.categoryItems} tags`)
  },
}

const allFields = Object.keys(rules) as (keyof RoomInfo)[]
export const createFields = allFields.filter((name) => name !== 'Notice')
const fixed: readonly (keyof RoomInfo)[] = ['BackgroundURL', 'SeatTemplate', 'MaxSeatCount', 'IsSeatEnabled', 'IsCloudRecordEnabled']
export const updateFields = allFields.filter((name) => !fixed.includes(name))

/** Takes the named fields that are there, checked. Fields of other names are passed over, as the vendor does with what it does not know. */
export function readInfo(source: Record<string, unknown>, names: readonly (keyof RoomInfo)[]): Partial<RoomInfo> {
  const given = names.filter((name) => source[name] !== undefined)
  for (const name of given) rules[name](source[name], name)
  return Object.fromEntries(given.map((name) => [name, source[name]]))
}

/** RoomId: 1 to 48 bytes of printable ASCII (trtc 60027, code -2105). */
export function readRoomId(value: unknown): string {
  if (typeof value !== 'string') throw illegal('RoomId must be a string')
  if (!/^[\x20-\x7e]{1,48}$/.test(value)) throw illegal('RoomId must be 1 to 48 bytes of printable ASCII')
  return value
}
