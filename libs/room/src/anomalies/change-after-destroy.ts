import type { RecordedFact } from '../events/events.js'
import { isOkFinding } from '../events/ok-finding.js'
import type { RoomTimelineEntry } from '../time/timeline.js'

/** True if the fact shows activity in a destroyed room. The vendor's response to a command can follow a destroy without any such activity. */
export const isChangeAfterDestroy = ({
  fact: { type, metadata },
  life,
  beginsLife,
  afterDestroy,
}: RoomTimelineEntry<RecordedFact>): boolean =>
  beginsLife ? life > 1 && type === 'RoomObserved' : afterDestroy && type !== 'RoomDestroyed' && !isOkFinding(metadata)
