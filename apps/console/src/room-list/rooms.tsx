import { useMutation } from '@tanstack/react-query'
import { DoorOpen, Download, Plus, SearchX } from 'lucide-react'
import { useState } from 'react'
import { CreateRoomDialog } from '../commands/dialogs.js'
import type { Schemas } from '../api/client.js'
import { getExactTotal } from '../api/completeness.js'
import { flattenPages, useLoadMore } from '../api/pagination.js'
import { useHasScope } from '../api/session.js'
import { Table, type TableColumn } from '../components/table.js'
import { SelectFilter, FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { Button, EmptyState, ErrorNotice, Notice, QueryResult, Page, TextLines } from '../components/page.js'
import { AccountWithAvatar, Badge, RoomLink } from '../components/inline.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { downloadRooms } from './download-rooms.js'
import { useRooms } from './use-rooms.js'

type Room = Schemas['ListedRoom']

/** Lists the rooms that match the filters. The filters are kept in the URL so that it can be shared. */
export const RoomsPage = () => {
  const { layout, rooms: texts, operations, refresh, downloadCsv: csvLabel } = useUiStrings()
  const [search, setFilters] = useFilters()
  const { rooms, needsRefresh, changed, update } = useRooms(search)
  const [isCreating, setCreating] = useState(false)
  const canCommand = useHasScope()('rooms:command')
  const loadMore = useLoadMore(rooms)
  const total = getExactTotal(rooms.data)
  const isFiltered = Object.keys(search).some((name) => name !== 'sort')
  const download = useMutation({ mutationFn: downloadRooms })
  return (
    <Page
      title={layout.rooms}
      description={texts.description}
      actions={canCommand && <Button kind="main" icon={Plus} label={operations.kinds['create-room']} onClick={() => setCreating(true)} />}
    >
      {isCreating && <CreateRoomDialog onClose={() => setCreating(false)} />}
      <RoomFilters />
      <ErrorNotice error={download.error} />
      {download.data === 'incomplete' && (
        <Notice role="alert" title={texts.notSaved}>
          {texts.notSavedDetail}
        </Notice>
      )}
      <QueryResult query={rooms} showsIncomplete={Boolean(rooms.data?.pages[0]?.items.length)}>
        {(data) => {
          const items = flattenPages(data)
          if (items.length === 0) {
            return isFiltered ? (
              <EmptyState icon={SearchX} title={texts.noMatch}>
                {search['q'] && <TextLines lines={[texts.searched(search['q']), texts.earlierTitles]} />}
                <Button label={texts.showAll} onClick={() => setFilters({})} />
              </EmptyState>
            ) : (
              <EmptyState icon={DoorOpen} title={texts.empty}>
                {texts.emptyDetail}
              </EmptyState>
            )
          }
          return (
            <div className="stack">
              <p className="apart quiet small">
                <span aria-live="polite">{texts.roomCount(total ?? items.length, total === undefined)}</span>
                {needsRefresh && <Button label={changed > 0 ? texts.refreshList(changed) : refresh} onClick={update} />}
                <Button
                  kind="plain"
                  icon={Download}
                  label={csvLabel}
                  disabled={download.isPending}
                  onClick={() => download.mutate(search)}
                />
              </p>
              <div onPointerLeave={needsRefresh && data.pages.length === 1 ? update : undefined}>
                <RoomsTable rooms={items} onEnd={loadMore} hasMore={rooms.hasNextPage} />
              </div>
            </div>
          )
        }}
      </QueryResult>
    </Page>
  )
}

const advancedFilters = ['category', 'activityStatus', 'isPublicVisible', 'updatedSince']

/** The room filters that the API supports. */
const RoomFilters = () => {
  const { rooms: texts, fields } = useUiStrings()
  const [search] = useFilters()
  return (
    <FilterBar>
      <TextFilter name="q" label={texts.search} type="search" />
      <SelectFilter name="status" label={fields.status} options={texts.statuses} />
      <TextFilter name="owner" label={fields.owner} suggest="accounts" />
      <details open={advancedFilters.some((name) => search[name])}>
        <summary>{texts.moreFilters}</summary>
        <div className="fields">
          <TextFilter name="category" label={texts.category} type="number" />
          <TextFilter name="activityStatus" label={fields.activityStatus} type="number" />
          <SelectFilter name="isPublicVisible" label={texts.visibility} options={{ true: fields.isPublicVisible, false: texts.hidden }} />
          <TextFilter name="updatedSince" label={texts.updatedSince} type="time" />
        </div>
      </details>
    </FilterBar>
  )
}

const keyOf = ({ roomId }: Room): string => roomId

const RoomsTable = ({ rooms, ...paging }: { readonly rooms: readonly Room[]; readonly hasMore: boolean; readonly onEnd: () => void }) => {
  const { layout, rooms: texts, fields } = useUiStrings()
  const columns: readonly TableColumn<Room>[] = [
    {
      title: texts.room,
      sort: 'roomId',
      cell: ({ roomId, info }) => <RoomLink roomId={roomId} name={info.roomName ?? ''} />,
    },
    { title: fields.owner, className: 'account self-evident', cell: ({ owner }) => <AccountWithAvatar account={owner} /> },
    {
      title: fields.status,
      className: 'narrow corner',
      cell: ({ status, flags, pendingOperations }) => (
        <span className="row">
          <Badge tone={status === 'active' ? 'good' : 'quiet'}>{texts.statuses[status]}</Badge>
          {pendingOperations.length > 0 && <Badge tone="busy">{texts.pendingCount(pendingOperations.length)}</Badge>}
          {flags.map((flag) => (
            <Badge key={flag} tone="warn" title={texts.flagDetails[flag]}>
              {texts.flags[flag]}
            </Badge>
          ))}
        </span>
      ),
    },
    { title: texts.broadcastNumber, className: 'number secondary', cell: ({ life }) => life },
    {
      title: texts.created,
      className: 'recent secondary',
      sort: '-createdAt',
      cell: ({ createdAt }) => <Time at={createdAt} isRelative />,
    },
    {
      title: texts.updated,
      className: 'recent self-evident',
      sort: '-updatedAt',
      cell: ({ updatedAt }) => <Time at={updatedAt} isRelative />,
    },
  ]
  return <Table label={layout.rooms} columns={columns} rows={rooms} keyOf={keyOf} {...paging} sort="-updatedAt" hasExternalSearch />
}
