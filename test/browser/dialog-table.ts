import type { Locator, Page } from 'playwright-core'

/** One way to send a change from a dialog or a form. */
export interface DialogRow {
  readonly name: string
  /** The components that render its dialog or form. */
  readonly components: readonly string[]
  readonly path: string
  /** Changes to the responses of these paths, for a state that is hard to cause. */
  readonly patches?: Readonly<Record<string, (body) => unknown>>
  /** Opens the dialog and fills it in. */
  readonly open: (page: Page) => Promise<unknown>
  /** The label of the button that sends the change. By default, it is the submit button. */
  readonly button?: string
  /** The button that has to come first, each time. */
  readonly firstButton?: string
}

export const getButton = (parent: Page | Locator, name: string): Locator => parent.getByRole('button', { name, exact: true })

const fill =
  (opener: string, fields: Readonly<Record<string, string>> = {}, section?: string) =>
  async (page: Page) => {
    await getButton(page, opener).first().click()
    if (section) {
      await page.getByRole('dialog').locator('summary').getByText(section, { exact: true }).click()
    }
    for (const [name, text] of Object.entries(fields)) {
      await page.getByRole('dialog').locator(`[name=${name}]:visible`).fill(text)
    }
  }

const reason = { reason: 'Ticket 7' }
const url = 'https://example.com/events'
const since = '2026-01-01T00:00:00.000Z'
const blockedRoom = { roomId: 'hall', position: 'start', since, failures: 1, retryAt: since, answer: '500' }
const managed = { components: ['ManageWebhookDialog'], path: '/webhooks' }

/** The table expects the rooms `hall` and `annex` of `anna`, a rejected create, a hold, a gap, an anomaly, a consumer, and a webhook. */
export const dialogRows: readonly DialogRow[] = [
  {
    name: 'create a room',
    components: ['CreateRoomDialog', 'CommandDialog'],
    path: '/rooms',
    open: fill('Create room', { roomId: 'new' }),
  },
  { name: 'change an owner', components: ['ChangeOwnerDialog'], path: '/rooms/hall', open: fill('Change owner', { newOwner: 'ben' }) },
  { name: 'edit a room', components: ['EditRoomDialog'], path: '/rooms/hall', open: fill('Edit room', { roomName: 'Mine' }) },
  { name: 'destroy a room', components: ['DestroyRoomDialog'], path: '/rooms/hall', open: fill('Destroy room', { confirm: 'hall' }) },
  { name: 'retry a create', components: ['RetryDialog'], path: '/operations?status=rejected', open: fill('Try again', reason) },
  {
    name: 'transfer rooms',
    components: ['OwnedRooms'],
    path: '/accounts/anna',
    open: async (page) => {
      await page.getByRole('checkbox', { name: 'hall' }).check()
      await fill('Transfer 1 room', { newOwner: 'ben' })(page)
    },
  },
  {
    name: 'erase an account',
    components: ['EraseDialog'],
    path: '/accounts/zoe',
    open: fill('Erase this account', { ...reason, confirm: 'zoe' }),
  },
  {
    name: 'place a hold',
    components: ['PlaceHoldDialog'],
    path: '/audit/legal-holds',
    open: fill('Place hold', { roomId: 'annex', ...reason }),
  },
  { name: 'release a hold', components: ['ReleaseHoldDialog'], path: '/audit/legal-holds', open: fill('Release', reason) },
  { name: 'resolve a gap', components: ['ResolveDialog'], path: '/coverage', open: fill('Resolve', reason) },
  {
    name: 'resume retention',
    components: ['RetentionPauseNotice'],
    path: '/health',
    patches: { '/v1/status': (body) => ({ ...body, retention: { paused: 'Restored', pauseCause: 'restored' } }) },
    open: fill('Resume retention', reason),
  },
  {
    name: 'acknowledge a restore',
    components: ['AcknowledgeDialog'],
    path: '/health',
    patches: {
      '/health/ready': (body) => ({ ...body, details: { audit: { signing: 'inconsistent', problem: 'Lost', remedy: 'Acknowledge' } } }),
    },
    open: fill('Acknowledge restore', reason),
  },
  {
    name: 'review anomalies',
    components: ['ReviewForm'],
    path: '/audit/anomalies',
    open: async (page) => {
      await page.getByRole('checkbox', { name: /^Select all [1-9]/ }).check()
      await page.getByLabel('Review note').fill('Known')
    },
    button: 'Mark as reviewed',
  },
  { name: 'move a consumer', components: ['SeekDialog'], path: '/feed', open: fill('Set position', { to: 'start' }) },
  { name: 'delete a consumer', components: ['DeleteDialog'], path: '/feed', open: fill('Delete'), button: 'Delete' },
  { name: 'create a webhook', components: ['NewWebhookDialog'], path: '/webhooks', open: fill('Create webhook', { name: 'new', url }) },
  ...['Pause', 'Rotate secret', 'Send test event'].map((button) => ({ ...managed, name: button, open: fill('Manage'), button })),
  { ...managed, name: 'move a webhook', components: ['MoveWebhookForm'], open: fill('Manage', { url }, 'Move to a new URL') },
  { ...managed, name: 'replace headers', components: ['WebhookHeadersForm'], open: fill('Manage', { headers: 'X-Key: 2' }, 'Headers') },
  { ...managed, name: 'remove headers', open: fill('Manage', {}, 'Headers'), firstButton: 'Remove headers', button: 'Yes, remove them' },
  { ...managed, name: 'resend events', components: ['SeekWebhookForm'], open: fill('Manage', { to: 'start' }, 'Resend or skip events') },
  {
    ...managed,
    name: 'skip an event',
    patches: { '/v1/webhooks': (body) => ({ ...body, items: [{ ...body.items[0], waitingRooms: [blockedRoom] }] }) },
    open: fill('Manage'),
    firstButton: 'Skip event',
    button: 'Yes, skip it',
  },
  { ...managed, name: 'delete a webhook', open: fill('Manage', {}, 'Delete'), button: 'Delete hook' },
]
