import type { RoomInfo, Statistics } from '#room'

/** Converts our attribute name to the vendor's: the first letter is capitalized, and `Url` becomes `URL`. */
type VendorName<Name extends string> = Name extends `${infer Start}Url` ? `${Capitalize<Start>}URL` : Capitalize<Name>

/** Room attributes with the vendor's field names. Each command and response uses a different subset. */
export type VendorRoomInfo = { readonly [Name in keyof RoomInfo as VendorName<Name>]: RoomInfo[Name] } & {
  readonly RoomId?: string
  readonly Owner_Account?: string
  /** When the room was created, in Unix seconds. */
  readonly CreateTime?: number
  /** How many times users have entered the room, including repeat visits. */
  readonly ViewCount?: number
}

export type VendorStatistic = { readonly [Name in keyof Statistics as VendorName<Name>]: Statistics[Name] }

/** The `RoomInfo` of `create_room`. No response or callback includes `IsCloudRecordEnabled`. */
export type VendorNewRoomInfo = VendorRoomInfo & { readonly IsCloudRecordEnabled?: boolean }
