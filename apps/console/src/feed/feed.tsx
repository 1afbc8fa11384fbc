import { useQueryClient } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import { addressOf, api, wholeAddressOf, type Schemas } from '../api/client.js'
import { useLiveEvents } from '../api/live.js'
import { passes } from '../api/stream.js'
import { ChoiceFilter, Filters, TextFilter, useFilters } from '../parts/filters.js'
import { Dialog, Field, Form } from '../parts/form.js'
import { Button, Code, Copy, Failure, Json, Loaded, Loading, Page, Section } from '../parts/page.js'
import { Badge, RoomLink } from '../parts/small.js'
import { Table, type Column } from '../parts/table.js'
import { Time, useTexts } from '../preferences/preferences.js'

type Event = Schemas['CloudEvent']

/** What other programs get: each event as it is recorded, and who reads them. */
export const Feed = () => {
  const { frame, feed: texts, types: names, fields } = useTexts()
  const [{ types, roomId }] = useFilters()
  const filter = new URLSearchParams({ ...(types && { types }), ...(roomId && { roomId }) }).toString()
  return (
    <Page title={frame.feed}>
      <Filters>
        <ChoiceFilter name="types" label={texts.type} options={names} />
        <TextFilter name="roomId" label={fields.roomId} />
      </Filters>
      <Live filter={filter} />
      <Consumers />
      <Snippets filter={filter} />
    </Page>
  )
}

interface PartProps {
  /** As in an address. */
  readonly filter: string
}

/** So many events are kept on the page; older ones are in the histories. */
const most = 500

/** The feed as it comes, newest first. While it is paused events are collected, not lost. */
const Live = ({ filter }: PartProps) => {
  const { feed: texts, types, rooms } = useTexts()
  const [events, setEvents] = useState<readonly Event[]>([])
  const [paused, setPaused] = useState<readonly Event[]>()
  const isPaused = useRef(false)
  const listen = (event: Event) => {
    const add = (events: readonly Event[] = []) => [event, ...events].slice(0, most)
    if (isPaused.current) {
      setPaused(add)
    } else {
      setEvents(add)
    }
  }
  useLiveEvents({ onEvent: listen, filter })
  // What came before the filter was set has not passed it.
  const shown = events.filter((event) => passes(filter, event))
  const toggle = () => {
    isPaused.current = !isPaused.current
    if (!isPaused.current) {
      setEvents((events) => [...(paused ?? []), ...events].slice(0, most))
    }
    setPaused(isPaused.current ? [] : undefined)
  }
  const columns: readonly Column<Event>[] = [
    { title: texts.recorded, cell: ({ recordedtime }) => <Time at={recordedtime} precise /> },
    {
      title: texts.type,
      cell: (event) => {
        const type = event.type.replace('room-ledger.', '')
        return (
          <details>
            <summary>{types[type as keyof typeof types] ?? type}</summary>
            <a href={addressOf(event.dataschema.replace(/^.*(?=\/schemas\/)/, ''))}>{texts.schema}</a>
            <Json value={event} />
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
        <Loading text={texts.waiting} />
      ) : (
        <Table label={texts.live} columns={columns} rows={shown} keyOf={({ id }) => id} />
      )}
    </Section>
  )
}

const snippetsFor = (address: string) => ({
  curl: `curl -N -H "Authorization: Bearer $API_KEY" '${address}'`,
  Node: `const headers = { Authorization: \`Bearer \${process.env.API_KEY}\` }
const { body } = await fetch('${address}', { headers })
for await (const text of body.pipeThrough(new TextDecoderStream())) process.stdout.write(text)`,
  Python: `import os, urllib.request

headers = {"Authorization": "Bearer " + os.environ["API_KEY"]}
request = urllib.request.Request("${address}", headers=headers)
for line in urllib.request.urlopen(request):
    print(line.decode(), end="")`,
})

/** The same events for a program, in three languages. */
const Snippets = ({ filter }: PartProps) => {
  const texts = useTexts().feed
  const address = wholeAddressOf(`/v1/events/stream?after=now${filter && `&${filter}`}`)
  return (
    <Section title={texts.snippets}>
      <p className="quiet">{texts.snippetsDetail}</p>
      {Object.entries(snippetsFor(address)).map(([language, code]) => (
        <details key={language} open={language === 'curl'}>
          <summary>{language}</summary>
          <Code>{code}</Code>
          <Copy text={code} />
        </details>
      ))}
    </Section>
  )
}

type Consumer = Schemas['Consumer']

/** Programs that have registered a place in the feed, and how far behind each is. */
const Consumers = () => {
  const texts = useTexts().feed
  const [changed, change] = useState<{ readonly name: string; readonly by: typeof Seek }>()
  const consumers = api.useQuery('get', '/v1/consumers', {}, { refetchInterval: 5_000 })
  const columns: readonly Column<Consumer>[] = [
    { title: texts.name, cell: ({ name }) => name },
    {
      title: texts.lag,
      cell: ({ lag, lagIsAtLeast = false }) => (
        <Badge tone={lag ? 'warn' : 'good'}>{lag ? texts.behind(lag, lagIsAtLeast) : texts.upToDate}</Badge>
      ),
    },
    { title: texts.owner, cell: ({ createdBy }) => createdBy.id },
    {
      title: texts.change,
      cell: ({ name }) => (
        <span className="row">
          <Button label={texts.seek} onClick={() => change({ name, by: Seek })} />
          <Button kind="danger" label={texts.delete} onClick={() => change({ name, by: Delete })} />
        </span>
      ),
    },
  ]
  return (
    <Section title={texts.consumers}>
      <Loaded query={consumers}>
        {({ items }) => (
          <Table label={texts.consumers} columns={columns} rows={items} keyOf={({ name }) => name} none={texts.noConsumers} />
        )}
      </Loaded>
      {changed && <changed.by name={changed.name} onClose={() => change(undefined)} />}
    </Section>
  )
}

interface ChangeProps {
  readonly name: string
  readonly onClose: () => void
}

/** For mutations of one consumer: the list is read again, and the dialog closes. */
const useDone = (onClose: () => void) => {
  const queryClient = useQueryClient()
  return {
    onSuccess: () => {
      void queryClient.invalidateQueries({ queryKey: ['get', '/v1/consumers'] })
      onClose()
    },
  }
}

const Seek = ({ name, onClose }: ChangeProps) => {
  const { feed, send } = useTexts()
  const { mutate, error } = api.useMutation('post', '/v1/consumers/{name}/seek', useDone(onClose))
  return (
    <Dialog title={`${feed.seek}: ${name}`} onClose={onClose}>
      <Form onSend={(read) => mutate({ params: { path: { name } }, body: { to: read('to') } })}>
        <Field label={feed.seekTo} name="to" required placeholder={feed.seekDetail} />
        <Failure error={error} />
        <button type="submit">{send}</button>
      </Form>
    </Dialog>
  )
}

const Delete = ({ name, onClose }: ChangeProps) => {
  const { feed, cancel } = useTexts()
  const { mutate, error } = api.useMutation('delete', '/v1/consumers/{name}', useDone(onClose))
  return (
    <Dialog title={feed.delete} onClose={onClose}>
      <p>{feed.deleteDetail(name)}</p>
      <Failure error={error} />
      <div className="row">
        <Button kind="danger" label={feed.delete} onClick={() => mutate({ params: { path: { name } } })} />
        <Button label={cancel} onClick={onClose} />
      </div>
    </Dialog>
  )
}
