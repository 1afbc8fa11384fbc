import { Braces, Pause, Play, Rss } from 'lucide-react'
import { useState } from 'react'
import { withBasePath, api, serviceUrl, type Schemas } from '../api/client.js'
import { useRefetchAndClose } from '../api/refetch.js'
import { SelectFilter, FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { Dialog } from '../components/form.js'
import { Button, CodeBlock, CopyButton, ErrorNotice, JsonBlock, QueryResult, Page, Section } from '../components/page.js'
import { Badge, EventLink, RoomLink } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { fromFeedEvent, useEventDescriptions } from '../events/describe-event.js'
import { EventSummary } from '../events/event-summary.js'
import { useRecentEvents } from '../events/recent-events.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { ImportedBadge } from '../components/provenance.js'
import { SeekForm } from '../components/seek-form.js'

type FeedEvent = Schemas['CloudEvent']

/** Shows the event feed as integrations receive it, and the consumers that read it. */
export const FeedPage = () => {
  const { layout, feed: texts, eventTypes, fields } = useUiStrings()
  const [{ types, roomId }] = useFilters()
  const filter = new URLSearchParams({ ...(types && { types }), ...(roomId && { roomId }) }).toString()
  return (
    <Page title={layout.feed} description={texts.description}>
      <FilterBar>
        <SelectFilter name="types" label={texts.type} options={eventTypes} />
        <TextFilter name="roomId" label={fields.roomId} suggest="rooms" />
      </FilterBar>
      <LiveEvents key={filter} filter={filter} />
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

/** Shows recent events, newest first, and adds new events as they arrive. Pausing freezes the list. */
const LiveEvents = ({ filter }: FilterProps) => {
  const { feed: texts, rooms, history } = useUiStrings()
  const { query, events } = useRecentEvents({ filter, initialCount: 20, maxCount: maxShownEvents })
  const [frozenEvents, setFrozenEvents] = useState<readonly FeedEvent[]>()
  const frozenIds = new Set(frozenEvents?.map(({ id }) => id))
  const columns: readonly TableColumn<FeedEvent>[] = [
    { title: history.event, cell: (event) => <EventCell event={event} /> },
    {
      title: rooms.room,
      className: 'account self-evident',
      cell: ({ subject, id, time }) => <RoomLink roomId={subject} broadcastOf={{ occurredAt: time, eventId: id }} />,
    },
    { title: texts.recorded, className: 'when self-evident', cell: ({ recordedtime }) => <Time at={recordedtime} /> },
  ]
  return (
    <Section
      title={texts.live}
      actions={
        <>
          {frozenEvents && <span className="quiet">{texts.paused(events.filter(({ id }) => !frozenIds.has(id)).length)}</span>}
          <Button
            icon={frozenEvents ? Play : Pause}
            label={frozenEvents ? texts.resume : texts.pause}
            onClick={() => setFrozenEvents(frozenEvents ? undefined : events)}
          />
        </>
      }
    >
      <QueryResult query={query}>
        {() => (
          <Table
            label={texts.live}
            columns={columns}
            rows={frozenEvents ?? events}
            keyOf={({ id }) => id}
            pageSize={20}
            emptyText={texts.waiting}
            emptyIcon={Rss}
            searchHint={texts.searchHint}
          />
        )}
      </QueryResult>
    </Section>
  )
}

/** Summarizes an event. Expanding it shows the JSON that integrations receive. */
const EventCell = ({ event }: { readonly event: FeedEvent }) => {
  const { feed: texts, event: eventTexts } = useUiStrings()
  const { getTitle } = useEventDescriptions()
  const [isExpanded, setExpanded] = useState(false)
  const described = fromFeedEvent(event)
  const title = getTitle(described.type)
  return (
    <div className="stack">
      <div className="apart nowrap">
        <div className="feed-event">
          <span className="quiet">
            <EventLink eventId={event.id}>{title}</EventLink> {event.imported && <ImportedBadge />}
          </span>
          <EventSummary event={described} />
        </div>
        <Button
          kind="plain"
          icon={Braces}
          label="JSON"
          aria-expanded={isExpanded}
          title={eventTexts.showJson}
          onClick={() => setExpanded(!isExpanded)}
        />
      </div>
      {isExpanded && (
        <>
          <JsonBlock value={event} />
          <a href={withBasePath(event.dataschema.replace(/^.*(?=\/schemas\/)/, ''))}>{texts.schema}</a>
        </>
      )}
    </div>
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
    <Section title={texts.snippets} description={texts.snippetsDetail}>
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
  const { feed: texts, actor } = useUiStrings()
  const [dialog, setDialog] = useState<{ readonly name: string; readonly Component: typeof SeekDialog }>()
  const consumers = useConsumers()
  const columns: readonly TableColumn<Consumer>[] = [
    { title: texts.name, cell: ({ name }) => name },
    {
      title: texts.lag,
      className: 'corner',
      cell: ({ lag, lagIsAtLeast = false }) => (
        <Badge tone={lag ? 'warn' : 'good'}>{lag ? texts.behind(lag, lagIsAtLeast) : texts.upToDate}</Badge>
      ),
    },
    { title: texts.createdBy, cell: ({ createdBy }) => actor.requester(createdBy) },
    {
      title: texts.actions,
      className: 'text self-evident',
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

const useConsumers = () => api.useQuery('get', '/v1/consumers', {}, { refetchInterval: 5_000 })

const SeekDialog = ({ name, onClose }: ConsumerDialogProps) => {
  const { feed } = useUiStrings()
  const backlog = useConsumers().data?.items.find((consumer) => consumer.name === name) ?? { lag: null, oldestWaiting: null }
  const { mutate, error } = api.useMutation('post', '/v1/consumers/{name}/seek', useRefetchAndClose('/v1/consumers', onClose))
  return (
    <Dialog title={`${feed.seek}: ${name}`} onClose={onClose}>
      <SeekForm backlog={backlog} error={error} onSeek={(to) => mutate({ params: { path: { name } }, body: { to } })} />
    </Dialog>
  )
}

const DeleteDialog = ({ name, onClose }: ConsumerDialogProps) => {
  const { feed, cancel } = useUiStrings()
  const { mutate, error } = api.useMutation('delete', '/v1/consumers/{name}', useRefetchAndClose('/v1/consumers', onClose))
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
