import type { CsvIdStyle } from '#formats'
import { onAirEventTypes, roomEventTypes } from '#room'
import { QueryCsvIds } from '../../common/dto/csv.dto.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { OptionalString, OptionalTime, QueryBoolean, QueryEnumList, QueryInteger } from '../../common/dto/query-fields.js'
import { OptionalRoomId } from '../../common/dto/room-id-field.js'

/** The event types in the Merkle tree: room events, quarantined or kept callbacks, access logs, anomaly reviews, erasures, restores, and holds. */
const auditedTypes = [
  ...roomEventTypes,
  ...onAirEventTypes,
  'CallbackQuarantined',
  'CallbackReplayed',
  'CallbackKept',
  'AuditAccessed',
  'AnomalyReviewed',
  'ErasureRequested',
  'ErasureCompleted',
  'Emptied',
  'LivesEmptied',
  'RestoreAcknowledged',
  'LegalHoldPlaced',
  'LegalHoldReleased',
]

export class ExportEventsDto {
  @OptionalEnum(['ndjson', 'csv'], '`ndjson` (default) can be verified, and `csv` is for reading.')
  format?: 'ndjson' | 'csv'

  @OptionalRoomId(
    'Export only events for this room. On-air events are included only if they are listed in `types`. Returns 404 if the room is not in the ledger.',
  )
  roomId?: string

  @OptionalString(Infinity, 'Export only events that name this account as owner, previous or new owner, administrator, or actor.')
  account?: string

  @OptionalString(
    1024,
    'Export only the events that contain personal data of this account, for example to respond to a data access request. These are the events that erasing the account would change by default.',
  )
  subject?: string

  @OptionalTime('Export only events that occurred at or after this time.')
  from?: string

  @OptionalTime('Export only events that occurred before this time.')
  to?: string

  @QueryEnumList(auditedTypes, 'The event types to export')
  types?: string[]

  @QueryBoolean('Whether to start the file with a byte order mark. CSV only.')
  bom?: boolean

  @QueryCsvIds()
  ids?: CsvIdStyle

  @QueryInteger(
    1,
    Number.MAX_SAFE_INTEGER,
    'The tree size of the checkpoint to base the export on. By default, a new checkpoint is signed.',
  )
  size?: number

  @QueryInteger(
    0,
    Number.MAX_SAFE_INTEGER,
    'The `size` (number of events) of a checkpoint that you saved earlier. A filtered export then includes a proof that the log is consistent with that checkpoint. NDJSON only.',
  )
  consistentWith?: number

  @OptionalString(200, 'Resume an interrupted export after the event with this ID. NDJSON only, and requires `size`.')
  after?: string
}
