import { useQueryClient } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import { withBasePath, api, serviceUrl, type Schemas } from '../api/client.js'
import { useLiveEvents } from '../api/live-events.js'
import { matchesFilter } from '../api/event-stream.js'
import { SelectFilter, FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { Dialog, Field, Form } from '../components/form.js'
import { Button, CodeBlock, CopyButton, ErrorNotice, JsonBlock, QueryResult, LoadingIndicator, Page, Section } from '../components/page.js'
import { Badge, RoomLink } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { Time, useUiStrings } from '../preferences/preferences.js'

type FeedEvent = Schemas['CloudEvent']

/** Shows the event feed as other programs receive it, and the consumers that read it. */
export const FeedPage = () => {
  const { layout, feed: texts, eventTypes, fields } = useUiStrings()
  const [{ types, roomId }] = useFilters()
  const filter = new URLSearchParams({ ...(types && { types }), ...(roomId && { roomId }) }).toString()
  return (
    <Page title={layout.feed}>
      <FilterBar>
        <SelectFilter name="types" label={texts.type} options={eventTypes} />
        <TextFilter name="roomId" label={fields.roomId} />
      </FilterBar>
      <LiveEvents filter={filter} />
      <Consumers />
      <Snippets filter={filter} />
    </Page>
  )
}

interface FilterProps {
  /** The feed filter, as a query string. */
  readonly filter: string
}

/** The maximum number of events kept on the page. Older events remain available in each room's history. */
const maxShownEvents = 500

/** Shows events as they arrive, newest first. While the view is paused, new events are buffered. */
const LiveEvents = ({ filter }: FilterProps) => {
  const { feed: texts, eventTypes, rooms } = useUiStrings()
  const [events, setEvents] = useState<readonly FeedEvent[]>([])
  const [paused, setPaused] = useState<readonly FeedEvent[]>()
  const isPaused = useRef(false)
  const handleEvent = (event: FeedEvent) => {
    const add = (events: readonly FeedEvent[] = []) => [event, ...events].slice(0, maxShownEvents)
    if (isPaused.current) {
      setPaused(add)
    } else {
      setEvents(add)
    }
  }
  useLiveEvents({ onEvent: handleEvent, filter })
  // Events that arrived before the filter changed may not match it.
  const shown = events.filter((event) => matchesFilter(filter, event))
  const toggle = () => {
    isPaused.current = !isPaused.current
    if (!isPaused.current) {
      setEvents((events) => [...(paused ?? []), ...events].slice(0, maxShownEvents))
    }
    setPaused(isPaused.current ? [] : undefined)
  }
  const columns: readonly TableColumn<FeedEvent>[] = [
    { title: texts.recorded, cell: ({ recordedtime }) => <Time at={recordedtime} precise /> },
    {
      title: texts.type,
      cell: (event) => {
        const type = event.type.replace('room-ledger.', '')
        return (
          <details>
            <summary>{eventTypes[type as keyof typeof eventTypes] ?? type}</summary>
            <a href={withBasePath(event.dataschema.replace(/^.*(?=\/schemas\/)/, ''))}>{texts.schema}</a>
            <JsonBlock value={event} />
          </details>
        )
      },
    },
    { title: rooms.room, cell: ({ subject }) => <RoomLink roomId={subject} /> },
  ]
  return (
    <Section
      title={texts.live}
      actions={
        <>
          {paused && <span className="quiet">{texts.paused(paused.length)}</span>}
          <Button label={paused ? texts.resume : texts.pause} onClick={toggle} />
        </>
      }
    >
      {shown.length === 0 ? (
        <LoadingIndicator text={texts.waiting} />
      ) : (
        <Table label={texts.live} columns={columns} rows={shown} keyOf={({ id }) => id} />
      )}
    </Section>
  )
}

const buildSnippets = (url: string) => ({
  curl: `curl -N -H "Authorization: Bearer $API_KEY" '${url}'`,
  Node: `const headers = { Authorization: \`Bearer \${process.env.API_KEY}\` }
const { body } = await fetch('${url}', { headers })
for await (const text of body.pipeThrough(new TextDecoderStream())) process.stdout.write(text)`,
  Python: `import os, urllib.request

headers = {"Authorization": "Bearer " + os.environ["API_KEY"]}
request = urllib.request.Request("${url}", headers=headers)
for line in urllib.request.urlopen(request):
    print(line.decode(), end="")`,
})

/** Shows how to read the same events with curl, Node, and Python. */
const Snippets = ({ filter }: FilterProps) => {
  const texts = useUiStrings().feed
  const url = serviceUrl(`/v1/events/stream?after=now${filter && `&${filter}`}`)
  return (
    <Section title={texts.snippets}>
      <p className="quiet">{texts.snippetsDetail}</p>
      {Object.entries(buildSnippets(url)).map(([language, code]) => (
        <details key={language} open={language === 'curl'}>
          <summary>{language}</summary>
          <CodeBlock>{code}</CodeBlock>
          <CopyButton text={code} />
        </details>
      ))}
    </Section>
  )
}

type Consumer = Schemas['Consumer']

/** Lists the registered feed consumers and the lag of each. */
const Consumers = () => {
  const texts = useUiStrings().feed
  const [dialog, setDialog] = useState<{ readonly name: string; readonly Component: typeof SeekDialog }>()
  const consumers = api.useQuery('get', '/v1/consumers', {}, { refetchInterval: 5_000 })
  const columns: readonly TableColumn<Consumer>[] = [
    { title: texts.name, cell: ({ name }) => name },
    {
      title: texts.lag,
      cell: ({ lag, lagIsAtLeast = false }) => (
        <Badge tone={lag ? 'warn' : 'good'}>{lag ? texts.behind(lag, lagIsAtLeast) : texts.upToDate}</Badge>
      ),
    },
    { title: texts.createdBy, cell: ({ createdBy }) => createdBy.id },
    {
      title: texts.actions,
      cell: ({ name }) => (
        <span className="row">
          <Button label={texts.seek} onClick={() => setDialog({ name, Component: SeekDialog })} />
          <Button kind="danger" label={texts.delete} onClick={() => setDialog({ name, Component: DeleteDialog })} />
        </span>
      ),
    },
  ]
  return (
    <Section title={texts.consumers}>
      <QueryResult query={consumers}>
        {({ items }) => (
          <Table label={texts.consumers} columns={columns} rows={items} keyOf={({ name }) => name} emptyText={texts.noConsumers} />
        )}
      </QueryResult>
      {dialog && <dialog.Component name={dialog.name} onClose={() => setDialog(undefined)} />}
    </Section>
  )
}

interface ConsumerDialogProps {
  readonly name: string
  readonly onClose: () => void
}

/** Returns mutation options that refetch the consumer list and close the dialog on success. */
const useRefetchAndClose = (onClose: () => void) => {
  const queryClient = useQueryClient()
  return {
    onSuccess: () => {
      void queryClient.invalidateQueries({ queryKey: ['get', '/v1/consumers'] })
      onClose()
    },
  }
}

const SeekDialog = ({ name, onClose }: ConsumerDialogProps) => {
  const { feed, send } = useUiStrings()
  const { mutate, error } = api.useMutation('post', '/v1/consumers/{name}/seek', useRefetchAndClose(onClose))
  return (
    <Dialog title={`${feed.seek}: ${name}`} onClose={onClose}>
      <Form onSubmit={(read) => mutate({ params: { path: { name } }, body: { to: read('to') } })}>
        <Field label={feed.seekTo} name="to" required placeholder={feed.seekDetail} />
        <ErrorNotice error={error} />
        <button type="submit">{send}</button>
      </Form>
    </Dialog>
  )
}

const DeleteDialog = ({ name, onClose }: ConsumerDialogProps) => {
  const { feed, cancel } = useUiStrings()
  const { mutate, error } = api.useMutation('delete', '/v1/consumers/{name}', useRefetchAndClose(onClose))
  return (
    <Dialog title={feed.delete} onClose={onClose}>
      <p>{feed.deleteDetail(name)}</p>
      <ErrorNotice error={error} />
      <div className="row">
        <Button kind="danger" label={feed.delete} onClick={() => mutate({ params: { path: { name } } })} />
        <Button label={cancel} onClick={onClose} />
      </div>
    </Dialog>
  )
}
