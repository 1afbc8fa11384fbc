import { useQueryClient } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { api, toProblem, type Schemas } from '../api/client.js'
import { flattenPages, paginationOptions, useLoadMore } from '../api/pagination.js'
import { SelectFilter, FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { Checkbox, Field, Form, type FieldReader } from '../components/form.js'
import { ErrorNotice, QueryResult, Section } from '../components/page.js'
import { RoomLink } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { Time, useUiStrings } from '../preferences/preferences.js'

type Anomaly = Schemas['AnomaliesItem']

const keyOf = ({ kind, eventIds }: Anomaly): string => `${kind} ${eventIds.join(' ')}`

/** The maximum number of anomalies that one review note can cover. */
const maxSelected = 100

/** An inbox of anomalies, newest first. By default, it lists those that have not been reviewed. One note can cover several anomalies. */
export const AnomalyInbox = () => {
  const { anomalies, audit: texts, any, rooms, history, fields } = useUiStrings()
  const [{ kind, roomId, reviewed }] = useFilters()
  const filter = { ...(kind && { kind }), ...(roomId && { roomId }), ...(reviewed !== 'any' && { reviewed: reviewed === 'true' }) }
  const query = api.useInfiniteQuery(
    'get',
    '/v1/audit/anomalies',
    { params: { query: { ...filter, limit: maxSelected } } },
    paginationOptions,
  )
  const loadMore = useLoadMore(query)
  const [selected, setSelected] = useState<readonly Anomaly[]>([])
  const isSelected = (anomaly: Anomaly) => selected.some((item) => keyOf(item) === keyOf(anomaly))
  const toggle = (anomaly: Anomaly) =>
    setSelected(
      isSelected(anomaly) ? selected.filter((item) => keyOf(item) !== keyOf(anomaly)) : [...selected, anomaly].slice(-maxSelected),
    )
  const titles = Object.fromEntries(Object.entries(anomalies).map(([name, { title }]) => [name, title]))
  const columns: readonly TableColumn<Anomaly>[] = [
    {
      title: texts.select,
      className: 'check',
      cell: (anomaly) => (
        <input
          type="checkbox"
          aria-label={`${titles[anomaly.kind]}, ${anomaly.roomId}`}
          checked={isSelected(anomaly)}
          onChange={() => toggle(anomaly)}
        />
      ),
    },
    { title: texts.detected, className: 'when', cell: ({ knownAt }) => <Time at={knownAt} /> },
    { title: rooms.room, cell: ({ roomId }) => <RoomLink roomId={roomId} /> },
    { title: history.event, cell: (anomaly) => <AnomalyDescription anomaly={anomaly} /> },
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
  const emptyMessage = <p className="quiet">{kind || roomId || reviewed ? texts.noMatch : texts.noAnomalies}</p>
  return (
    <Section title={texts.anomalies}>
      <FilterBar>
        <SelectFilter name="kind" label={texts.kind} options={titles} />
        <TextFilter name="roomId" label={fields.roomId} suggest="rooms" />
        <SelectFilter
          name="reviewed"
          label={texts.reviewStatus}
          options={{ true: texts.reviewed.true, any }}
          emptyLabel={texts.reviewed.false}
        />
      </FilterBar>
      {toProblem(query.error).status === 404 ? (
        emptyMessage
      ) : (
        <QueryResult query={query}>
          {(data) => {
            const items = flattenPages<Anomaly>(data as never)
            if (items.length === 0) {
              return emptyMessage
            }
            const counts = Object.entries(data.pages[0]?.total ?? {}).map(([name, count]) => `${titles[name]}: ${count}`)
            return (
              <>
                <p>{counts.join(' · ')}</p>
                <ReviewForm selected={selected} onSelect={setSelected} selectable={items.slice(0, maxSelected)} />
                <Table label={texts.anomalies} columns={columns} rows={items} keyOf={keyOf} onEnd={loadMore} />
              </>
            )
          }}
        </QueryResult>
      )}
    </Section>
  )
}

interface ReviewFormProps {
  readonly selected: readonly Anomaly[]
  readonly onSelect: (anomalies: readonly Anomaly[]) => void
  /** The anomalies that the "Select all" checkbox selects. */
  readonly selectable: readonly Anomaly[]
}

/** Adds a review note to the selected anomalies. The form is visible even with nothing selected, so that the rows never shift. */
const ReviewForm = ({ selected, onSelect: setSelected, selectable }: ReviewFormProps) => {
  const texts = useUiStrings().audit
  const queryClient = useQueryClient()
  const { mutate, error, isPending } = api.useMutation('post', '/v1/audit/anomalies/reviews')
  const save = (read: FieldReader, form: HTMLFormElement) => {
    const [eventIds, kinds] = [selected.map((item) => item.eventIds.at(-1)!), [...new Set(selected.map(({ kind }) => kind))]]
    const onSuccess = () => {
      form.reset()
      setSelected([])
      for (const path of ['/v1/audit/anomalies', '/v1/audit/anomalies/open']) {
        void queryClient.invalidateQueries({ queryKey: ['get', path] })
      }
    }
    mutate({ body: { note: read('note'), eventIds, kinds } }, { onSuccess })
  }
  return (
    <Form className="fields reviewing" onSubmit={save}>
      <Checkbox
        label={texts.selectAll(selectable.length)}
        checked={selected.length >= selectable.length}
        onChange={({ target }) => setSelected(target.checked ? selectable : [])}
      />
      <Field label={texts.note} name="note" maxLength={500} required />
      <button type="submit" disabled={selected.length === 0 || isPending}>
        {texts.saveNote(selected.length)}
      </button>
      <ErrorNotice error={error} />
    </Form>
  )
}

const AnomalyDescription = ({ anomaly: { kind, eventIds } }: { readonly anomaly: Anomaly }) => {
  const texts = useUiStrings()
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
