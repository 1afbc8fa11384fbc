import { useEffect, useState } from 'react'
import { api, type Schemas } from '../api/client.js'
import { followed, itemsOf } from '../api/pages.js'
import { useFilters } from '../parts/filters.js'
import { Select } from '../parts/form.js'
import { Button, Loaded, Section } from '../parts/page.js'
import { AccountLink, Badge } from '../parts/small.js'
import { Table, type Column } from '../parts/table.js'
import { Time, useTexts } from '../preferences/preferences.js'
import { Bound, isLater, useAsOf, Who, type PartProps } from './parts.js'
import { OwnerBand } from './owner-band.js'

type Owner = Schemas['OwnersItem']

/** The owner trail of a room, read to its end: with the ends of today, for a past owner is not "still" the owner. */
export const useOwners = ({ roomId, position }: PartProps) => {
  const { knownAt } = useAsOf()
  const params = { path: { roomId }, query: { limit: 500, minPosition: position, ...(knownAt && { knownAt }) } }
  const query = api.useInfiniteQuery('get', '/v1/rooms/{roomId}/owners', { params }, followed)
  const { hasNextPage, isFetching, fetchNextPage } = query
  useEffect(() => {
    if (hasNextPage && !isFetching) {
      void fetchNextPage()
    }
  }, [hasNextPage, isFetching, fetchNextPage])
  return query
}

/** @returns the owners of one life that had begun by a time; by now, if there is none */
export const ownersIn = (data: Parameters<typeof itemsOf<Owner>>[0], life: number, at: string | undefined): readonly Owner[] =>
  itemsOf(data).filter((owner) => owner.life === life && (at === undefined || (owner.since ?? owner.sinceWithin?.after ?? '') <= at))

/** Who owned the room, from when until when, and where nobody knows. */
export const OwnerTrail = ({ roomId, position, life: newest }: PartProps & { readonly life: number }) => {
  const texts = useTexts().trail
  const [search, change] = useFilters()
  const { at } = useAsOf()
  const life = Number(search['life'] ?? newest)
  const query = useOwners({ roomId, position })
  const lives = Object.fromEntries(Array.from({ length: newest }, (_, index) => [index + 1, texts.lifeNumber(index + 1)]))
  return (
    <Section
      title={texts.title}
      actions={
        newest > 1 && (
          <Select
            aria-label={texts.life}
            value={life}
            options={lives}
            onChange={({ target }) => change({ ...search, life: target.value })}
          />
        )
      }
    >
      <Loaded query={query}>
        {(data) => {
          const owners = ownersIn(data, life, at)
          const events = new Set(owners.map(({ eventId }) => eventId))
          const gaps = data.pages[0]!.gaps.filter((gap) => gap.life === life && events.has(gap.eventId))
          return (
            <>
              {gaps.length > 0 && <p>{texts.gaps(gaps.length)}</p>}
              <OwnerBand owners={owners} readAt={query.dataUpdatedAt} />
              <Owners owners={owners.toReversed()} />
            </>
          )
        }}
      </Loaded>
    </Section>
  )
}

/** Rows of a trail that are shown at first: the history stands below it. */
const newest = 20

/** Owners with their bounds, who made them so, and what that rests on. */
export const Owners = ({ owners }: { readonly owners: readonly Owner[] }) => {
  const { rooms, trail: texts, sources, fields } = useTexts()
  const [isWhole, setWhole] = useState(false)
  const isCut = owners.length > newest && !isWhole
  const columns: readonly Column<Owner>[] = [
    { title: fields.owner, cell: ({ to }) => <AccountLink account={to} /> },
    { title: texts.since, className: 'when', cell: ({ since, sinceWithin }) => <Bound at={since} within={sinceWithin} /> },
    {
      title: texts.until,
      className: 'when',
      cell: ({ until, untilWithin }) => <Bound at={until} within={untilWithin} open={texts.still} />,
    },
    { title: texts.by, cell: (owner) => <Who {...owner} /> },
    {
      title: texts.evidence,
      cell: ({ link, late, since, recordedAt, source, timeSource }) => (
        <span className="row">
          {link === 'gap' && <Badge tone="warn">{rooms.flags.gap}</Badge>}
          {link === 'inferred' && <Badge tone="warn">{texts.inferred}</Badge>}
          {late && <Badge tone="warn">{rooms.flags.late}</Badge>}
          <span>
            {sources[source]}
            {isLater(since, recordedAt) && (
              <>
                , {texts.recorded} <Time at={recordedAt} />
              </>
            )}
            {timeSource === 'received' && `, ${texts.ofReceipt}`}
          </span>
        </span>
      ),
    },
  ]
  const rows = isCut ? owners.slice(0, newest) : owners
  return (
    <>
      <Table label={texts.title} columns={columns} rows={rows} keyOf={({ eventId, to, link }) => `${eventId} ${to} ${link}`} />
      {isCut && <Button kind="plain" label={texts.all(owners.length)} onClick={() => setWhole(true)} />}
    </>
  )
}
