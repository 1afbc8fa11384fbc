/** A page that has filters. */
export interface FilterPage {
  /** The file below `apps/console/src` that renders the filters. */
  readonly source: string
  readonly path: string
  /** The name of the table that follows the filters. */
  readonly table: string
  /** For each filter, a value that selects other rows than the page has at first. */
  readonly filters: Readonly<Record<string, { readonly label: string; readonly value: string }>>
  /** The control that downloads the table's rows. */
  readonly file: string
  /** The controls that download totals, each with the table that shows them and the file's column that its rows are named by. */
  readonly totals?: Readonly<Record<string, { readonly table: string; readonly column: string; readonly tab?: string }>>
  /** The link that prepares evidence, if the selection has one. */
  readonly evidence?: string
}

const roomId = { label: 'Room ID', value: 'seized' }
const period = { label: 'Period', value: 'last-quarter' }
const owner = { label: 'Owner', value: 'bystander' }
const commandFilters = {
  status: { label: 'Status', value: 'rejected' },
  kind: { label: 'Command', value: 'change-owner' },
  roomId,
  requestedBy: { label: 'Requested by', value: 'nobody' },
  onBehalfOf: { label: 'On behalf of', value: 'mod@example.org' },
}

/** The table expects the ledger of `playTakedowns`. */
export const filterPages: readonly FilterPage[] = [
  {
    source: 'room-list/rooms.tsx',
    path: '/rooms',
    table: 'Rooms',
    file: 'Download CSV',
    filters: {
      q: { label: 'Search rooms', value: 'seized' },
      status: { label: 'Status', value: 'active' },
      owner,
      category: { label: 'Category', value: '2' },
      activityStatus: { label: 'Activity status', value: '9' },
      isPublicVisible: { label: 'Visibility', value: 'false' },
      updatedSince: { label: 'Updated since', value: '2099-01-01 00:00' },
    },
  },
  {
    source: 'broadcasts/broadcasts.tsx',
    path: '/broadcasts',
    table: 'Broadcasts',
    file: 'Export broadcasts',
    totals: {
      'Pay statement (CSV)': { table: 'By owner', column: 'account' },
      'Export daily totals': { table: 'Open time per day', column: 'key' },
      'Export owner totals': { table: 'By owner', column: 'key' },
      'Export room totals': { table: 'By room', column: 'key', tab: 'By room' },
    },
    filters: { period, owner, roomId, minMinutes: { label: 'Minimum length (min)', value: '600' } },
  },
  {
    source: 'operations/operations.tsx',
    path: '/operations',
    table: 'Operations',
    file: 'Download CSV',
    filters: { ...commandFilters, since: { label: 'Requested since', value: '2099-01-01 00:00' } },
  },
  {
    source: 'audit/owner-changes.tsx',
    path: '/audit/owner-changes',
    table: 'Owner changes',
    file: 'Download CSV',
    evidence: 'Prepare evidence',
    filters: {
      period,
      roomId: { ...roomId, value: 'idle' },
      account: { label: 'Previous or new owner', value: 'bystander' },
      by: { label: 'Changed by', value: 'nobody' },
      initiator: { label: 'Initiator', value: 'other' },
    },
  },
  {
    source: 'audit/takedowns.tsx',
    path: '/audit/takedowns',
    table: 'Takedowns',
    file: 'Download CSV',
    evidence: 'Evidence for this owner',
    filters: { period, owner, roomId },
  },
  {
    source: 'audit/commands.tsx',
    path: '/audit/commands',
    table: 'Commands',
    file: 'Download CSV',
    filters: { period, ...commandFilters },
  },
  {
    source: 'audit/people.tsx',
    path: '/audit/people?person=mod@example.org',
    table: 'Activity',
    file: 'Download CSV',
    filters: { period, person: { label: 'Person', value: 'other-program' } },
  },
  {
    source: 'audit/anomalies.tsx',
    path: '/audit/anomalies',
    table: 'Anomalies',
    file: 'Download CSV',
    filters: {
      period,
      kind: { label: 'Type', value: 'outside-action' },
      roomId: { ...roomId, value: 'by-program' },
      reviewed: { label: 'Review status', value: 'true' },
    },
  },
]

/** The filters that have no row, because their page has no file, or because only a link shows them. */
export const filtersWithoutRow = {
  'feed/feed.tsx': ['roomId', 'types'],
  'privacy/legal-holds.tsx': ['active'],
  'operations/operations.tsx': ['retried'],
}
