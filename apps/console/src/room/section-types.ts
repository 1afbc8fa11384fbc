import type { ReactNode } from 'react'
import type { paths } from '../api/schema.js'
import type { BroadcastScope } from './broadcast-scope.js'

export type HistoryEntry = paths['/v1/rooms/{roomId}/history']['get']['responses'][200]['content']['application/json']['items'][number]

/** Props shared by the sections of the room page. */
export interface RoomSectionProps {
  readonly roomId: string
  /** The event log position of the displayed room state. Sections send it as `minPosition`, so that their data is at least as recent. */
  readonly position: string
}

/** Props of a list that can follow the selected broadcast. Without `scope`, it covers the whole room. */
export interface ScopedListProps {
  readonly scope?: BroadcastScope | undefined
  /** Says which broadcasts the list covers. */
  readonly description?: ReactNode
}
