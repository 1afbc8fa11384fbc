import type { Locator, Page } from 'playwright-core'
import { eventually, type World } from '../support/service/world.js'
import { createRoomSteps } from '../support/steps/room-steps.js'

/** What a colleague does while the dialog is open. */
export interface ColleagueChange {
  readonly act: (world: World) => PromiseLike<unknown>
  /** The text that the page gains, or with `hides`, loses. */
  readonly shows?: string
  readonly hides?: string
  /** The warning that stops the change. Without one, the dialog must send what it would have sent before. */
  readonly warning?: string
  /** True if the change leaves nothing to do, so that the dialog closes. The row's `patches` then end. */
  readonly closes?: boolean
}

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
  readonly colleague: ColleagueChange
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
const gap = { from: since, to: '2026-01-01T01:00:00.000Z' }

const transfersHall: ColleagueChange = {
  act: (world) => createRoomSteps(world).changeOwner('hall', 'dora').set('Prefer', 'wait=10').expect(200),
  shows: 'The owner is dora.',
  warning: 'Its owner is now dora',
}
const createsRoom = (roomId: string) => (world: World) =>
  createRoomSteps(world).create(roomId, { owner: 'dora' }).set('Prefer', 'wait=10').expect(200)
const placesHold = (target: object) => (world: World) =>
  world
    .api('post', '/v1/legal-holds')
    .send({ ...target, reason: 'Their case' })
    .expect(201)
const deletesConsumer: ColleagueChange = { act: ({ api }) => api('delete', '/v1/consumers/reader').expect(204), shows: 'No consumers' }
/** A row that only patches a response has nothing to change in the ledger. */
const endsPatchedState = (hides: string): ColleagueChange => ({ act: async () => undefined, hides, closes: true })
const movesWebhook: ColleagueChange = {
  act: async ({ api }) =>
    api('post', '/v1/webhooks/hook/move')
      .send({ url: `${new URL((await api('get', '/v1/webhooks/hook')).body.url).origin}/theirs` })
      .expect(200),
  shows: '/theirs',
}
const managed = { components: ['ManageWebhookDialog'], path: '/webhooks', colleague: movesWebhook }

/** Fills the ledger that the table expects. */
export const prepareDialogs = async (world: World, receiverUrl: string): Promise<void> => {
  const { api } = world
  const steps = createRoomSteps(world)
  await steps.create('hall').set('Prefer', 'wait=10').expect(200)
  await steps.create('annex').set('Prefer', 'wait=10').expect(200)
  await steps.setFaults({ drop: 1, failWith: { code: 100006, probability: 1 } })
  await steps.create('refused').expect(409)
  await steps.setFaults({ drop: 1 })
  await steps.actAtVendor('transferOwner', 'annex', { newOwner: 'ben' })
  await steps.reconcile('annex').expect(200)
  await steps.setFaults()
  await api('post', '/v1/legal-holds').send({ roomId: 'hall', reason: 'Case 1' }).expect(201)
  await api('post', '/v1/coverage').send({ ...gap, reason: 'Incident' })
  await api('put', '/v1/consumers/reader').send({ from: 'now' }).expect(201)
  await api('put', '/v1/webhooks/hook')
    .send({ url: receiverUrl, from: 'now', headers: { 'X-Key': '1' } })
    .expect(201)
}

export const dialogRows: readonly DialogRow[] = [
  {
    name: 'create a room',
    components: ['CreateRoomDialog', 'CommandDialog'],
    path: '/rooms',
    open: fill('Create room', { roomId: 'new' }),
    colleague: { act: createsRoom('new'), shows: 'dora' },
  },
  {
    name: 'change an owner',
    components: ['ChangeOwnerDialog'],
    path: '/rooms/hall',
    open: fill('Change owner', { newOwner: 'ben' }),
    colleague: transfersHall,
  },
  {
    name: 'edit a room',
    components: ['EditRoomDialog'],
    path: '/rooms/hall',
    open: fill('Edit room', { roomName: 'Mine' }),
    colleague: transfersHall,
  },
  {
    name: 'destroy a room',
    components: ['DestroyRoomDialog'],
    path: '/rooms/hall',
    open: fill('Destroy room', { confirm: 'hall' }),
    colleague: transfersHall,
  },
  {
    name: 'retry a create',
    components: ['RetryDialog'],
    path: '/operations?status=rejected',
    open: fill('Try again', reason),
    colleague: { act: createsRoom('refused'), warning: 'The room changed' },
  },
  {
    name: 'transfer rooms',
    components: ['OwnedRooms'],
    path: '/accounts/anna',
    open: async (page) => {
      await page.getByRole('checkbox', { name: 'hall' }).check()
      await fill('Transfer 1 room', { newOwner: 'ben' })(page)
    },
    colleague: { ...transfersHall, shows: 'does not currently own any rooms' },
  },
  {
    name: 'erase an account',
    components: ['EraseDialog'],
    path: '/accounts/zoe',
    open: fill('Erase this account', { ...reason, confirm: 'zoe' }),
    colleague: { act: placesHold({ account: 'zoe' }) },
  },
  {
    name: 'place a hold',
    components: ['PlaceHoldDialog'],
    path: '/audit/legal-holds',
    open: fill('Place hold', { roomId: 'annex', ...reason }),
    colleague: { act: placesHold({ roomId: 'annex' }), shows: 'Their case' },
  },
  {
    name: 'release a hold',
    components: ['ReleaseHoldDialog'],
    path: '/audit/legal-holds',
    open: fill('Release', reason),
    colleague: {
      act: async ({ api }) => {
        const [{ holdId }] = (await api('get', '/v1/legal-holds')).body.items
        await api('post', `/v1/legal-holds/${holdId}/release`).send({ reason: 'Their release' }).expect(200)
      },
      shows: 'Their release',
    },
  },
  {
    name: 'resolve a gap',
    components: ['ResolveDialog'],
    path: '/coverage',
    open: fill('Resolve', reason),
    colleague: {
      act: ({ api }) =>
        api('post', '/v1/coverage/resolutions')
          .send({ ...gap, reason: 'Their import' })
          .expect(201),
      shows: 'Their import',
    },
  },
  {
    name: 'resume retention',
    components: ['RetentionPauseNotice'],
    path: '/health',
    patches: { '/v1/status': (body) => ({ ...body, retention: { paused: 'Restored', pauseCause: 'restored' } }) },
    open: fill('Resume retention', reason),
    colleague: endsPatchedState('Resume retention'),
  },
  {
    name: 'acknowledge a restore',
    components: ['AcknowledgeDialog'],
    path: '/health',
    patches: {
      '/health/ready': (body) => ({ ...body, details: { audit: { signing: 'inconsistent', problem: 'Lost', remedy: 'Acknowledge' } } }),
    },
    open: fill('Acknowledge restore', reason),
    colleague: endsPatchedState('Acknowledge restore'),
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
    colleague: {
      act: async (world) => {
        const steps = createRoomSteps(world)
        await steps.actAtVendor('takeDown', 'hall', { account: 'other-program' })
        await eventually(async () => (await world.api('get', '/v1/audit/anomalies?roomId=hall')).body.items.length > 0)
      },
    },
  },
  {
    name: 'move a consumer',
    components: ['SeekDialog'],
    path: '/feed',
    open: fill('Set position', { to: 'start' }),
    colleague: deletesConsumer,
  },
  {
    name: 'delete a consumer',
    components: ['DeleteDialog'],
    path: '/feed',
    open: fill('Delete'),
    button: 'Delete',
    colleague: deletesConsumer,
  },
  {
    name: 'create a webhook',
    components: ['NewWebhookDialog'],
    path: '/webhooks',
    open: fill('Create webhook', { name: 'new', url }),
    colleague: movesWebhook,
  },
  ...['Pause', 'Rotate secret', 'Send test event'].map((button) => ({ ...managed, name: button, open: fill('Manage'), button })),
  { ...managed, name: 'move a webhook', components: ['MoveWebhookForm'], open: fill('Manage', { url }, 'Move to a new URL') },
  { ...managed, name: 'replace headers', components: ['WebhookHeadersForm'], open: fill('Manage', { headers: 'X-Key: 2' }, 'Headers') },
  { ...managed, name: 'remove headers', open: fill('Manage', {}, 'Headers'), firstButton: 'Remove headers', button: 'Yes, remove them' },
  { ...managed, name: 'resend events', components: ['SeekForm'], open: fill('Manage', { to: 'start' }, 'Resend or skip events') },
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
