import { Plus, Webhook as WebhookIcon } from 'lucide-react'
import { useState } from 'react'
import { api, type Schemas } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { Dialog, Field, DialogForm, Select, SubmitButton, type FieldReader } from '../components/form.js'
import { Button, ErrorNotice, QueryResult, Page, Section } from '../components/page.js'
import { Badge, RoomLink } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { IdField, UnknownRoomWarning } from '../components/pickers.js'
import { PositionInput, toFeedPosition } from '../components/position-field.js'
import { Time, usePreferences, useUiStrings } from '../preferences/preferences.js'
import type { TimeZoneChoice } from '../preferences/time-zone.js'
import {
  DeliveryAttemptResult,
  ManageWebhookDialog,
  SendTestButton,
  useRefetchWebhooks,
  WebhookSecret,
  WebhookWarnings,
  type Webhook,
} from './manage-webhook.js'
import { HeadersField, toHeaders } from './webhook-headers.js'

/** Lists the webhooks and the delivery status of each. */
export const WebhooksPage = () => {
  const { layout, webhooks: texts, feed, fields } = useUiStrings()
  const canCreate = useHasScope()('events:read')
  const [isCreating, setCreating] = useState(false)
  const [managedName, setManagedName] = useState<string>()
  const webhooks = api.useQuery('get', '/v1/webhooks', { params: { query: { limit: 500 } } }, { refetchInterval: 5_000 })
  const managedWebhook = webhooks.data?.items.find(({ name }) => name === managedName)
  // Someone else has deleted it. A new webhook with its name must not reopen the dialog.
  if (managedName !== undefined && webhooks.data && !managedWebhook) {
    setManagedName(undefined)
  }
  const columns: readonly TableColumn<Webhook>[] = [
    {
      title: feed.name,
      className: 'wide',
      cell: ({ name, url }) => (
        <>
          <strong>{name}</strong>
          <span className="line quiet">{url}</span>
        </>
      ),
    },
    { title: fields.status, cell: (webhook) => <WebhookState webhook={webhook} /> },
    { title: feed.lag, cell: ({ lag }) => (lag === null ? '–' : lag === 0 ? feed.upToDate : feed.behind(lag, lag >= 10_000)) },
    { title: texts.lastResponse, cell: ({ lastAnswers: [last] }) => (last ? <DeliveryAttemptResult attempt={last} /> : '–') },
    {
      title: feed.actions,
      className: 'number text self-evident',
      cell: ({ name }) => <Button label={texts.manage} onClick={() => setManagedName(name)} />,
    },
  ]
  return (
    <Page
      title={layout.webhooks}
      description={texts.description}
      actions={canCreate && <Button kind="main" icon={Plus} label={texts.create} onClick={() => setCreating(true)} />}
    >
      <QueryResult query={webhooks}>
        {({ items }) => (
          <Table
            label={layout.webhooks}
            columns={columns}
            rows={items}
            pageSize={20}
            keyOf={({ name }) => name}
            emptyText={texts.empty}
            emptyIcon={WebhookIcon}
          />
        )}
      </QueryResult>
      <BlockedRooms webhooks={webhooks.data?.items ?? []} />
      {isCreating && <NewWebhookDialog onClose={() => setCreating(false)} />}
      {managedWebhook && <ManageWebhookDialog webhook={managedWebhook} onClose={() => setManagedName(undefined)} />}
    </Page>
  )
}

const tones = { active: 'good', paused: 'quiet', failed: 'bad' } as const

const WebhookState = ({ webhook }: { readonly webhook: Webhook }) => {
  const texts = useUiStrings().webhooks
  const { state, waitingRooms } = webhook
  const failing = state === 'active' ? waitingRooms[0] : undefined
  return (
    <>
      <Badge tone={failing ? 'warn' : tones[state]}>{failing ? texts.failing : texts.states[state]}</Badge>
      <WebhookWarnings webhook={webhook} />
      {failing && (
        <span className="line quiet">
          {texts.nextAttempt} <Time at={failing.retryAt} />
        </span>
      )}
    </>
  )
}

/** Lists the rooms whose next event cannot be delivered. Deliveries for other rooms continue. */
const BlockedRooms = ({ webhooks }: { readonly webhooks: readonly Webhook[] }) => {
  const { webhooks: texts, rooms, feed } = useUiStrings()
  const rows = webhooks.flatMap(({ name, state, waitingRooms }) => waitingRooms.map((room) => ({ name, state, ...room })))
  const columns: readonly TableColumn<(typeof rows)[0]>[] = [
    { title: rooms.room, cell: ({ roomId }) => <RoomLink roomId={roomId} /> },
    { title: feed.name, cell: ({ name }) => name },
    { title: texts.lastResponse, cell: ({ answer }) => texts.answer(answer) },
    { title: texts.failingSince, cell: ({ since }) => <Time at={since} /> },
    { title: texts.nextAttempt, cell: ({ state, retryAt }) => (state === 'active' ? <Time at={retryAt} /> : texts.states[state]) },
  ]
  if (rows.length === 0) {
    return null
  }
  return (
    <Section title={texts.blockedRooms} description={texts.blockedRoomsDetail}>
      <Table label={texts.blockedRooms} columns={columns} rows={rows} keyOf={({ name, roomId }) => `${name} ${roomId}`} />
    </Section>
  )
}

const buildRequestBody = (read: FieldReader, form: HTMLFormElement, zone: TimeZoneChoice): Schemas['WebhookBody'] => {
  const types = new FormData(form).getAll('types') as NonNullable<Schemas['WebhookBody']['types']>
  const headers = toHeaders(read('headers'))
  return {
    url: read('url'),
    from: toFeedPosition(read('from') || 'now', zone),
    ...(read('roomId') && { roomId: read('roomId') }),
    ...(read('batch') && { batch: Number(read('batch')) }),
    ...(types.length > 0 && { types }),
    ...(headers && { headers }),
  }
}

/** Asks for a webhook's URL and filters, creates the webhook, and then shows its signing secret. */
const NewWebhookDialog = ({ onClose }: { readonly onClose: () => void }) => {
  const { webhooks: texts, feed, eventTypes, fields, more } = useUiStrings()
  const { zone } = usePreferences()
  const [roomId, setRoomId] = useState('')
  const { mutate, data, error } = api.useMutation('put', '/v1/webhooks/{name}', { onSuccess: useRefetchWebhooks() })
  if (data) {
    return (
      <Dialog title={`${texts.createdTitle}: ${data.name}`} onClose={onClose}>
        {data.secret ? <WebhookSecret secret={data.secret} /> : <p>{texts.alreadyExists}</p>}
        <p className="quiet">{texts.bodyDetail}</p>
        <div className="row">
          <SendTestButton name={data.name} />
        </div>
      </Dialog>
    )
  }
  return (
    <Dialog title={texts.create} onClose={onClose}>
      <DialogForm
        error={error}
        onSubmit={(read, form) => mutate({ params: { path: { name: read('name') } }, body: buildRequestBody(read, form, zone) })}
      >
        <Field
          label={feed.name}
          name="name"
          required
          pattern="(?!\.\.?$)[\w.\-]+"
          title={texts.nameRule}
          maxCharacters={64}
          placeholder="warehouse"
        />
        <Field label={texts.url} name="url" type="url" required placeholder="https://example.com/events" />
        <PositionInput label={texts.from} name="from" defaultValue="now" />
        <HeadersField label={texts.optionalHeaders} />
        <details>
          <summary>{more}</summary>
          <IdField suggest="rooms" label={fields.roomId} name="roomId" onEdit={setRoomId} />
          <UnknownRoomWarning roomId={roomId} />
          <Field label={texts.batch} name="batch" type="number" min={1} max={500} />
          <label>
            {texts.types}
            <Select name="types" multiple size={6} options={eventTypes} />
          </label>
        </details>
        <ErrorNotice error={error} />
        <div className="row">
          <SubmitButton label={texts.create} />
        </div>
      </DialogForm>
    </Dialog>
  )
}
