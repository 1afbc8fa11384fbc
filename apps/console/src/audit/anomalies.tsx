import { useMutation, useQueryClient } from '@tanstack/react-query'
import { CircleCheck } from 'lucide-react'
import { useState } from 'react'
import { hasUnknownTime } from '#room'
import { apiClient, toProblem } from '../api/client.js'
import { buildCsvUrl } from '../api/download-urls.js'
import { flattenPages, useLoadMore } from '../api/pagination.js'
import { SelectFilter, FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { Checkbox, Field, SubmitButton, DialogForm, type FieldReader } from '../components/form.js'
import { DownloadLink, EmptyState, ErrorNotice, Notice, QueryResult } from '../components/page.js'
import { Badge, Erased, EventLink } from '../components/inline.js'
import { PeriodPicker } from '../components/period-picker.js'
import { Sentence, toPlainText } from '../components/sentence.js'
import { Table, type TableColumn } from '../components/table.js'
import { toSearchText, useTableSearch } from '../components/table-search.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { auditPageTexts } from '../texts/audit-pages.js'
import { anomaliesPageTexts } from '../texts/anomalies.js'
import { TimeOrRange } from '../components/provenance.js'
import { kindsBySeverity, toneByKind, useAnomaliesBySeverity } from '../anomalies/anomalies-by-severity.js'
import { AnomalyRoomLink } from '../anomalies/anomaly-room-link.js'
import { AuditLayout } from './audit-layout.js'
import { useAuditPeriod } from './audit-list.js'
import { ReviewLog } from './review-log.js'
import { getAnomalyKey, useAnomalySummary, type Anomaly } from '../anomalies/open-anomalies.js'

/** The maximum number of anomalies that one review note can cover. */
const maxSelected = 100

/** An inbox of anomalies, most serious first. By default, it lists the unreviewed ones. One note can cover several anomalies. */
export const AnomaliesPage = () => (
  <AuditLayout>
    <AnomalyInbox />
  </AuditLayout>
)

const keepListed = (anomalies: readonly Anomaly[], list: readonly Anomaly[]): readonly Anomaly[] => {
  const listedKeys = new Set(list.map(getAnomalyKey))
  return anomalies.filter((anomaly) => listedKeys.has(getAnomalyKey(anomaly)))
}

const AnomalyInbox = () => {
  const { anomalies } = usePageStrings(anomaliesPageTexts)
  const texts = usePageStrings(auditPageTexts).audit
  const { auditLinks, any, rooms, history, fields, event, downloadCsv } = useUiStrings()
  const summarize = useAnomalySummary()
  const [search, setFilters] = useFilters()
  const { kind, roomId, reviewed } = search
  const { period, range } = useAuditPeriod()
  const showsRoutine = search['routine'] === 'show'
  const filter = {
    ...(kind && { kind }),
    ...(roomId && { roomId }),
    ...(reviewed !== 'any' && { reviewed: reviewed === 'true' }),
    since: range?.from,
    until: range?.to,
    routine: showsRoutine ? undefined : false,
  }
  const query = useAnomaliesBySeverity({ ...filter, limit: maxSelected })
  const loadMore = useLoadMore(query)
  const [checked, setSelected] = useState<readonly Anomaly[]>([])
  const [reviewedCount, setReviewedCount] = useState(0)
  const titles = Object.fromEntries(kindsBySeverity.map((name) => [name, anomalies[name].title]))
  const items = query.data ? flattenPages<Anomaly>(query.data as never) : []
  const tableSearch = useTableSearch(items, (anomaly) => toSearchText([anomaly, titles[anomaly.kind], toPlainText(summarize(anomaly))]))
  // An anomaly that a filter or the search has hidden must not get the note.
  const checkedItems = keepListed(checked, items)
  const selected = keepListed(checked, tableSearch.matches)
  const isSelected = (anomaly: Anomaly) => selected.some((item) => getAnomalyKey(item) === getAnomalyKey(anomaly))
  const toggle = (anomaly: Anomaly) =>
    setSelected(
      isSelected(anomaly)
        ? checkedItems.filter((item) => getAnomalyKey(item) !== getAnomalyKey(anomaly))
        : [...checkedItems, anomaly].slice(-maxSelected),
    )
  const columns: readonly TableColumn<Anomaly>[] = [
    {
      title: texts.select,
      className: 'check',
      cell: (anomaly) => (
        <input
          type="checkbox"
          aria-label={`${anomaly.roomId}: ${toPlainText(summarize(anomaly))}`}
          checked={isSelected(anomaly)}
          onChange={() => toggle(anomaly)}
        />
      ),
    },
    { title: history.event, className: 'wide', cell: (anomaly) => <AnomalyDescription anomaly={anomaly} /> },
    { title: rooms.room, className: 'narrow self-evident', cell: (anomaly) => <AnomalyRoomLink anomaly={anomaly} /> },
    { title: event.occurred, className: 'when inline', cell: (anomaly) => <OccurrenceTime anomaly={anomaly} /> },
    { title: texts.detected, className: 'recent inline', cell: ({ knownAt }) => <Time at={knownAt} isRelative /> },
  ]
  const emptyMessage = (
    <EmptyState icon={CircleCheck} title={kind || roomId || reviewed || range ? texts.noMatch : auditLinks.noAnomalies} />
  )
  return (
    <section aria-label={texts.anomalies}>
      <FilterBar>
        <SelectFilter name="kind" label={texts.kind} options={titles} />
        <PeriodPicker period={period} allowsAllTime />
        <TextFilter name="roomId" label={fields.roomId} suggest="rooms" />
        <SelectFilter
          name="reviewed"
          label={texts.reviewStatus}
          options={{ true: texts.reviewed.true, any }}
          emptyLabel={texts.reviewed.false}
        />
        <Checkbox
          label={texts.showRoutine}
          checked={showsRoutine}
          onChange={({ target }) => setFilters({ ...search, routine: target.checked ? 'show' : undefined })}
        />
      </FilterBar>
      <p className="quiet small">{texts.periodSelectsByDetection}</p>
      {reviewed && <ReviewLog roomId={roomId} />}
      <div aria-live="polite">
        {reviewedCount > 0 && checkedItems.length === 0 && <Notice tone="good" title={texts.reviewSaved(reviewedCount)} />}
      </div>
      {query.data && (
        <p className="row">
          <DownloadLink kind="plain" label={downloadCsv} href={buildCsvUrl('/v1/audit/anomalies', filter)} />
        </p>
      )}
      {toProblem(query.error).status === 404 ? (
        emptyMessage
      ) : (
        <QueryResult query={query}>
          {(data) => {
            if (items.length === 0) {
              return emptyMessage
            }
            const totals = data.pages[0]?.total ?? {}
            const counts = kindsBySeverity.filter((name) => totals[name]).map((name) => `${titles[name]}: ${totals[name]}`)
            return (
              <>
                <ReviewForm
                  selected={selected}
                  keepsNote={checkedItems.length > 0}
                  onSelect={setSelected}
                  onSaved={setReviewedCount}
                  selectable={tableSearch.matches.slice(0, maxSelected)}
                  counts={counts}
                />
                <Table
                  label={texts.anomalies}
                  columns={columns}
                  rows={items}
                  keyOf={getAnomalyKey}
                  onEnd={loadMore}
                  hasMore={query.hasNextPage}
                  rowHeight={62}
                  search={tableSearch}
                  hasDownload
                />
              </>
            )
          }}
        </QueryResult>
      )}
    </section>
  )
}

const OccurrenceTime = ({ anomaly }: { readonly anomaly: Anomaly }) => {
  if (anomaly.kind === 'owner-change-unreported') {
    return <TimeOrRange at={null} within={anomaly.within} />
  }
  return hasUnknownTime(anomaly) ? (
    <TimeOrRange at={null} within={{ after: null, by: anomaly.occurredAt }} />
  ) : (
    <Time at={anomaly.occurredAt} />
  )
}

interface ReviewFormProps {
  readonly selected: readonly Anomaly[]
  /** True while any row is checked, even if the search hides it. */
  readonly keepsNote: boolean
  readonly onSelect: (anomalies: readonly Anomaly[]) => void
  readonly onSaved: (count: number) => void
  /** The anomalies that the "Select all" checkbox selects. */
  readonly selectable: readonly Anomaly[]
  /** The number of anomalies of each kind, formatted for display. */
  readonly counts: readonly string[]
}

/** One event can be several kinds of anomaly, and a request reviews every listed kind of every listed event. So each kind gets its own. */
const reviewAnomalies = async (anomalies: readonly Anomaly[], note: string): Promise<void> => {
  for (const [kind, ofKind] of Map.groupBy(anomalies, ({ kind }) => kind)) {
    const body = { note, kinds: [kind], eventIds: ofKind.map(({ eventIds }) => eventIds.at(-1)!) }
    const { error } = await apiClient.POST('/v1/audit/anomalies/reviews', { body })
    if (error) {
      throw error
    }
  }
}

/** Adds a review note to the selected anomalies. Until one is selected, the counts take the place of the note field. */
const ReviewForm = ({ selected, keepsNote, onSelect: setSelected, onSaved, selectable, counts }: ReviewFormProps) => {
  const texts = usePageStrings(auditPageTexts).audit
  const queryClient = useQueryClient()
  const { mutate, error } = useMutation({
    mutationFn: ({ anomalies, note }: { readonly anomalies: readonly Anomaly[]; readonly note: string }) =>
      reviewAnomalies(anomalies, note),
    onSuccess: (_, { anomalies }) => {
      setSelected([])
      onSaved(anomalies.length)
    },
    onSettled: () => {
      for (const path of ['/v1/audit/anomalies', '/v1/audit/anomalies/open']) {
        void queryClient.invalidateQueries({ queryKey: ['get', path] })
      }
    },
  })
  const save = (read: FieldReader) => mutate({ anomalies: selected, note: read('note') })
  return (
    <DialogForm className="reviewing" error={error} onSubmit={save}>
      <Checkbox
        label={texts.selectAll(selectable.length)}
        checked={selectable.length > 0 && selected.length >= selectable.length}
        disabled={selectable.length === 0}
        onChange={({ target }) => setSelected(target.checked ? selectable : [])}
      />
      {selected.length === 0 && (
        <ul className="row">
          {counts.map((count) => (
            <li key={count}>
              <Badge>{count}</Badge>
            </li>
          ))}
        </ul>
      )}
      {keepsNote && (
        <div className="review-note" hidden={selected.length === 0}>
          <Field label={texts.note} name="note" maxCharacters={500} required />
          <SubmitButton autoFocus={false} label={texts.markReviewed(selected.length)} disabled={selected.length === 0} />
          {toProblem(error).status === 404 ? <Notice role="alert" title={texts.anomalyGone} /> : <ErrorNotice error={error} />}
        </div>
      )}
    </DialogForm>
  )
}

const AnomalyDescription = ({ anomaly }: { readonly anomaly: Anomaly }) => {
  const { anomalies } = usePageStrings(anomaliesPageTexts)
  const texts = usePageStrings(auditPageTexts).audit
  const { actor } = useUiStrings()
  const summarize = useAnomalySummary()
  const { kind, eventIds, reviews = [] } = anomaly
  return (
    <>
      <Sentence text={summarize(anomaly)} />
      <span className="line quiet tags">
        <Badge tone={toneByKind[kind]} title={anomalies[kind].detail}>
          {anomalies[kind].title}
        </Badge>
        {'namedBefore' in anomaly && anomaly.namedBefore && ` · ${texts.namedBefore}`}
        {eventIds.toReversed().map((eventId, index) => (
          <span key={eventId} className="action">
            {' · '}
            <EventLink eventId={eventId}>{index === 0 ? texts.viewEvent : texts.earlierEvent}</EventLink>
          </span>
        ))}
      </span>
      {reviews.map(({ at, by, note }) => (
        <span key={at} className="line">
          <Badge tone="good">{texts.reviewed.true}</Badge> {note === null ? <Erased /> : <q>{note}</q>}{' '}
          <span className="quiet small">
            {actor.requester(by)}, <Time at={at} />
          </span>
        </span>
      ))}
    </>
  )
}
