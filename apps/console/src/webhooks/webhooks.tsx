import { useState } from 'react'
import { api, type Schemas } from '../api/client.js'
import { Dialog, Field, Form, Select, Submit, type Read } from '../parts/form.js'
import { Button, Failure, Loaded, Page, Section } from '../parts/page.js'
import { Badge, RoomLink } from '../parts/small.js'
import { Table, type Column } from '../parts/table.js'
import { Time, useTexts } from '../preferences/preferences.js'
import { Answer, Manage, SendTest, useReread, WebhookSecret, type Webhook } from './manage.js'

/** The addresses that events are sent to, and whether they take them. */
export const Webhooks = () => {
  const { frame, webhooks: texts, feed } = useTexts()
  const [isMaking, setMaking] = useState(false)
  const [managed, setManaged] = useState<string>()
  const webhooks = api.useQuery('get', '/v1/webhooks', { params: { query: { limit: 500 } } }, { refetchInterval: 5_000 })
  const chosen = webhooks.data?.items.find(({ name }) => name === managed)
  const columns: readonly Column<Webhook>[] = [
    {
      title: feed.name,
      cell: ({ name, url }) => (
        <>
          <strong>{name}</strong>
          <span className="line quiet">{url}</span>
        </>
      ),
    },
    { title: texts.state, cell: (webhook) => <State webhook={webhook} /> },
    { title: feed.lag, cell: ({ lag }) => (lag === null ? '–' : lag === 0 ? feed.upToDate : feed.behind(lag, lag >= 10_000)) },
    { title: texts.lastAnswer, cell: ({ lastAnswers: [last] }) => (last ? <Answer attempt={last} /> : '–') },
    {
      title: feed.change,
      cell: ({ name }) => <Button label={texts.manage} aria-label={`${texts.manage} ${name}`} onClick={() => setManaged(name)} />,
    },
  ]
  return (
    <Page title={frame.webhooks} actions={<Button kind="main" label={texts.make} onClick={() => setMaking(true)} />}>
      <Section title={frame.webhooks}>
        <Loaded query={webhooks}>
          {({ items }) => <Table label={frame.webhooks} columns={columns} rows={items} keyOf={({ name }) => name} none={texts.none} />}
        </Loaded>
      </Section>
      <WaitingRooms webhooks={webhooks.data?.items ?? []} />
      {isMaking && <NewWebhook onClose={() => setMaking(false)} />}
      {chosen && <Manage webhook={chosen} onClose={() => setManaged(undefined)} />}
    </Page>
  )
}

const tones = { active: 'good', paused: 'quiet', failed: 'bad' } as const

const State = ({ webhook: { state, why, waitingRooms } }: { readonly webhook: Webhook }) => {
  const texts = useTexts().webhooks
  const failing = state === 'active' ? waitingRooms[0] : undefined
  return (
    <>
      <Badge tone={failing ? 'warn' : tones[state]}>{failing ? texts.notTaken : texts.states[state]}</Badge>
      {why !== null && <span className="line quiet">{why}</span>}
      {failing && (
        <span className="line quiet">
          {texts.nextAttempt} <Time at={failing.retryAt} />
        </span>
      )}
    </>
  )
}

/** Rooms whose next event is not taken. Others go on. */
const WaitingRooms = ({ webhooks }: { readonly webhooks: readonly Webhook[] }) => {
  const { webhooks: texts, rooms, feed, trail } = useTexts()
  const rows = webhooks.flatMap(({ name, waitingRooms }) => waitingRooms.map((room) => ({ name, ...room })))
  const columns: readonly Column<(typeof rows)[0]>[] = [
    { title: rooms.room, cell: ({ roomId }) => <RoomLink roomId={roomId} /> },
    { title: feed.name, cell: ({ name }) => name },
    { title: texts.lastAnswer, cell: ({ answer }) => answer },
    { title: trail.since, cell: ({ since }) => <Time at={since} /> },
    { title: texts.nextAttempt, cell: ({ retryAt }) => <Time at={retryAt} /> },
  ]
  if (rows.length === 0) {
    return null
  }
  return (
    <Section title={texts.waitingRooms}>
      <p className="quiet">{texts.waitingRoomsDetail}</p>
      <Table label={texts.waitingRooms} columns={columns} rows={rows} keyOf={({ name, roomId }) => `${name} ${roomId}`} />
    </Section>
  )
}

const bodyOf = (read: Read, form: HTMLFormElement): Schemas['WebhookBody'] => {
  const types = new FormData(form).getAll('types') as NonNullable<Schemas['WebhookBody']['types']>
  return {
    url: read('url'),
    from: read('from') || 'now',
    ...(read('roomId') && { roomId: read('roomId') }),
    ...(read('batch') && { batch: Number(read('batch')) }),
    ...(types.length > 0 && { types }),
  }
}

/** Asks for the address and what is to be sent there, and then shows the secret. */
const NewWebhook = ({ onClose }: { readonly onClose: () => void }) => {
  const { webhooks: texts, feed, types, fields, more } = useTexts()
  const { mutate, data, error } = api.useMutation('put', '/v1/webhooks/{name}', { onSuccess: useReread() })
  if (data) {
    return (
      <Dialog title={`${texts.made}: ${data.name}`} onClose={onClose}>
        {data.secret ? <WebhookSecret secret={data.secret} /> : <p>{texts.thereAlready}</p>}
        <p className="quiet">{texts.bodyDetail}</p>
        <div className="row">
          <SendTest name={data.name} />
        </div>
      </Dialog>
    )
  }
  return (
    <Dialog title={texts.make} onClose={onClose}>
      <Form onSend={(read, form) => mutate({ params: { path: { name: read('name') } }, body: bodyOf(read, form) })}>
        <Field label={feed.name} name="name" required pattern="[\w.\-]+" maxLength={64} placeholder="warehouse" />
        <Field label={texts.url} name="url" type="url" required placeholder="https://example.com/events" />
        <Field label={texts.from} name="from" placeholder={feed.seekDetail} defaultValue="now" />
        <details>
          <summary>{more}</summary>
          <Field label={fields.roomId} name="roomId" />
          <Field label={texts.batch} name="batch" type="number" min={1} max={500} />
          <label>
            {texts.types}
            <Select name="types" multiple size={6} options={types} />
          </label>
        </details>
        <Failure error={error} />
        <Submit label={texts.create} />
      </Form>
    </Dialog>
  )
}
