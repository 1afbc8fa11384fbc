import type { RoomInfo, Statistics } from '#room'

/** The vendor's name of an attribute is ours with a capital, and `URL` in capitals. */
type VendorName<Name extends string> = Name extends `${infer Start}Url` ? `${Capitalize<Start>}URL` : Capitalize<Name>

/** Attributes of a room under the vendor's names; which of them a command takes or an answer holds differs. */
export type VendorRoomInfo = { readonly [Name in keyof RoomInfo as VendorName<Name>]: RoomInfo[Name] } & {
  readonly RoomId?: string
  readonly Owner_Account?: string
  /** Unix seconds. */
  readonly CreateTime?: number
  /** Entries so far, repeated ones counted again. */
  readonly ViewCount?: number
}

export type VendorStatistic = { readonly [Name in keyof Statistics as VendorName<Name>]: Statistics[Name] }

/** The `RoomInfo` of `create_room`. No response or callback includes `IsCloudRecordEnabled`. */
export type VendorNewRoomInfo = VendorRoomInfo & { readonly IsCloudRecordEnabled?: boolean }
