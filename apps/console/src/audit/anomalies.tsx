import { useQueryClient } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { api, problemOf, type Schemas } from '../api/client.js'
import { itemsOf, paged, useReadOn } from '../api/pages.js'
import { ChoiceFilter, Filters, TextFilter, useFilters } from '../parts/filters.js'
import { Check, Field, Form, type Read } from '../parts/form.js'
import { Failure, Loaded, Section } from '../parts/page.js'
import { RoomLink } from '../parts/small.js'
import { Table, type Column } from '../parts/table.js'
import { Time, useTexts } from '../preferences/preferences.js'

type Anomaly = Schemas['AnomaliesItem']

const keyOf = ({ kind, eventIds }: Anomaly): string => `${kind} ${eventIds.join(' ')}`

/** So many may get one note. */
const atOnce = 100

/** An inbox: what in the record needs an explanation and has none yet, the newest first. One note can explain many. */
export const Anomalies = () => {
  const { anomalies, audit: texts, any, rooms, history, fields } = useTexts()
  const [{ kind, roomId, reviewed }] = useFilters()
  const filter = { ...(kind && { kind }), ...(roomId && { roomId }), ...(reviewed !== 'any' && { reviewed: reviewed === 'true' }) }
  const query = api.useInfiniteQuery('get', '/v1/audit/anomalies', { params: { query: { ...filter, limit: atOnce } } }, paged)
  const readOn = useReadOn(query)
  const [chosen, choose] = useState<readonly Anomaly[]>([])
  const isChosen = (anomaly: Anomaly) => chosen.some((one) => keyOf(one) === keyOf(anomaly))
  const toggle = (anomaly: Anomaly) =>
    choose(isChosen(anomaly) ? chosen.filter((one) => keyOf(one) !== keyOf(anomaly)) : [...chosen, anomaly].slice(-atOnce))
  const titles = Object.fromEntries(Object.entries(anomalies).map(([name, { title }]) => [name, title]))
  const columns: readonly Column<Anomaly>[] = [
    {
      title: texts.choose,
      className: 'check',
      cell: (anomaly) => (
        <input
          type="checkbox"
          aria-label={`${titles[anomaly.kind]}, ${anomaly.roomId}`}
          checked={isChosen(anomaly)}
          onChange={() => toggle(anomaly)}
        />
      ),
    },
    { title: texts.knownSince, className: 'when', cell: ({ knownAt }) => <Time at={knownAt} /> },
    { title: rooms.room, cell: ({ roomId }) => <RoomLink roomId={roomId} /> },
    { title: history.what, cell: (anomaly) => <What anomaly={anomaly} /> },
    {
      title: texts.reviews,
      cell: ({ reviews }) =>
        reviews?.map(({ at, by, note }) => (
          <span key={at} className="line">
            <q>{note}</q>{' '}
            <span className="quiet">
              {by.onBehalfOf ?? by.id}, <Time at={at} />
            </span>
          </span>
        )),
    },
  ]
  const none = <p className="quiet">{kind || roomId || reviewed ? texts.noMatch : texts.noAnomalies}</p>
  return (
    <Section title={texts.anomalies}>
      <Filters>
        <ChoiceFilter name="kind" label={texts.kind} options={titles} />
        <TextFilter name="roomId" label={fields.roomId} of="rooms" />
        <ChoiceFilter name="reviewed" label={texts.reviews} options={{ true: texts.reviewed.true, any }} otherwise={texts.reviewed.false} />
      </Filters>
      {problemOf(query.error).status === 404 ? (
        none
      ) : (
        <Loaded query={query}>
          {(data) => {
            const items = itemsOf<Anomaly>(data as never)
            if (items.length === 0) {
              return none
            }
            const counts = Object.entries(data.pages[0]?.total ?? {}).map(([name, count]) => `${titles[name]}: ${count}`)
            return (
              <>
                <p>{counts.join(' · ')}</p>
                <Note chosen={chosen} choose={choose} all={items.slice(0, atOnce)} />
                <Table label={texts.anomalies} columns={columns} rows={items} keyOf={keyOf} onEnd={readOn} />
              </>
            )
          }}
        </Loaded>
      )}
    </Section>
  )
}

interface NoteProps {
  readonly chosen: readonly Anomaly[]
  readonly choose: (anomalies: readonly Anomaly[]) => void
  /** Those that can be chosen together. */
  readonly all: readonly Anomaly[]
}

/** What somebody found about those that are chosen. It stands there before any is, so that the rows do not move. */
const Note = ({ chosen, choose, all }: NoteProps) => {
  const texts = useTexts().audit
  const queryClient = useQueryClient()
  const { mutate, error, isPending } = api.useMutation('post', '/v1/audit/anomalies/reviews')
  const keep = (read: Read, form: HTMLFormElement) => {
    const [eventIds, kinds] = [chosen.map((one) => one.eventIds.at(-1)!), [...new Set(chosen.map(({ kind }) => kind))]]
    const onSuccess = () => {
      form.reset()
      choose([])
      for (const path of ['/v1/audit/anomalies', '/v1/audit/anomalies/open']) {
        void queryClient.invalidateQueries({ queryKey: ['get', path] })
      }
    }
    mutate({ body: { note: read('note'), eventIds, kinds } }, { onSuccess })
  }
  return (
    <Form className="fields reviewing" onSend={keep}>
      <Check
        label={texts.chooseAll(all.length)}
        checked={chosen.length >= all.length}
        onChange={({ target }) => choose(target.checked ? all : [])}
      />
      <Field label={texts.note} name="note" maxLength={500} required />
      <button type="submit" disabled={chosen.length === 0 || isPending}>
        {texts.keep(chosen.length)}
      </button>
      <Failure error={error} />
    </Form>
  )
}

const What = ({ anomaly: { kind, eventIds } }: { readonly anomaly: Anomaly }) => {
  const texts = useTexts()
  return (
    <>
      <strong>{texts.anomalies[kind].title}</strong>
      <span className="line">{texts.anomalies[kind].detail}</span>
      {eventIds.map((eventId, index) => (
        <span key={eventId}>
          <Link to="/events/$eventId" params={{ eventId }}>
            {texts.audit.eventNumber(index + 1)}
          </Link>{' '}
        </span>
      ))}
    </>
  )
}
