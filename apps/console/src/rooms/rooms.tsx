import { useState } from 'react'
import { CreateRoom } from '../act/dialogs.js'
import type { Schemas } from '../api/client.js'
import { itemsOf, readAll, useReadOn } from '../api/pages.js'
import { useCan } from '../api/session.js'
import { downloadCsv } from '../parts/download.js'
import { Table, type Column } from '../parts/table.js'
import { ChoiceFilter, Filters, TextFilter, useFilters } from '../parts/filters.js'
import { Button, Loaded, Notice, Page } from '../parts/page.js'
import { AccountLink, Badge, RoomLink } from '../parts/small.js'
import { Time, useTexts } from '../preferences/preferences.js'
import { useRooms } from './use-rooms.js'

type Room = Schemas['ListedRoom']

/** All rooms that the filters leave. The filters stand in the address, so that it can be shared. */
export const Rooms = () => {
  const { frame, rooms: texts, operations, csv } = useTexts()
  const [search] = useFilters()
  const { rooms, changed, update } = useRooms(search)
  const [isCreating, setCreating] = useState(false)
  const mayCommand = useCan()('rooms:command')
  const readOn = useReadOn(rooms)
  const isFiltered = Object.keys(search).some((name) => name !== 'sort')
  const save = async () => {
    const all = (await readAll(rooms))?.map((room) => ({ ...room, roomName: room.info.roomName }))
    if (all) {
      downloadCsv('rooms.csv', ['roomId', 'roomName', 'owner', 'status', 'life', 'createdAt', 'updatedAt', 'destroyedAt'], all)
    }
  }
  return (
    <Page
      title={frame.rooms}
      actions={mayCommand && <Button kind="main" label={operations.kinds['create-room']} onClick={() => setCreating(true)} />}
    >
      {isCreating && <CreateRoom onClose={() => setCreating(false)} />}
      <RoomFilters />
      <Loaded query={rooms}>
        {(data) => {
          const items = itemsOf(data)
          if (items.length === 0) {
            return isFiltered ? <Notice title={texts.noMatch} /> : <Notice title={texts.none}>{texts.noneDetail}</Notice>
          }
          return (
            <>
              {data.pages[0]?.indexLag !== undefined && <Notice title={texts.behind} />}
              <p className="apart quiet">
                <span aria-live="polite">{texts.shown(items.length, rooms.hasNextPage)}</span>
                {changed > 0 && <Button label={texts.changed(changed)} onClick={update} />}
                <Button kind="plain" label={csv} onClick={() => void save()} />
              </p>
              <div onPointerLeave={changed > 0 && data.pages.length === 1 ? update : undefined}>
                <RoomsTable rooms={items} onEnd={readOn} />
              </div>
            </>
          )
        }}
      </Loaded>
    </Page>
  )
}

const rare = ['category', 'activityStatus', 'isPublicVisible', 'updatedSince']

/** What the API can filter rooms by. */
const RoomFilters = () => {
  const { rooms: texts, fields } = useTexts()
  const [search] = useFilters()
  return (
    <Filters>
      <TextFilter name="q" label={texts.search} type="search" />
      <ChoiceFilter name="status" label={fields.status} options={texts.statuses} />
      <TextFilter name="owner" label={fields.owner} of="accounts" />
      <details open={rare.some((name) => search[name])}>
        <summary>{texts.moreFilters}</summary>
        <div className="fields">
          <TextFilter name="category" label={texts.category} type="number" />
          <TextFilter name="activityStatus" label={fields.activityStatus} type="number" />
          <ChoiceFilter name="isPublicVisible" label={texts.visibility} options={{ true: fields.isPublicVisible, false: texts.hidden }} />
          <TextFilter name="updatedSince" label={texts.updatedSince} type="moment" />
        </div>
      </details>
    </Filters>
  )
}

const keyOf = ({ roomId }: Room): string => roomId

const RoomsTable = ({ rooms, onEnd }: { readonly rooms: readonly Room[]; readonly onEnd: () => void }) => {
  const { frame, rooms: texts, fields } = useTexts()
  const columns: readonly Column<Room>[] = [
    { title: texts.room, sort: 'roomId', cell: ({ roomId, info }) => <RoomLink roomId={roomId} name={info.roomName ?? ''} /> },
    { title: fields.owner, cell: ({ owner }) => <AccountLink account={owner} /> },
    {
      title: fields.status,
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
    { title: texts.life, className: 'number', cell: ({ life }) => life },
    { title: texts.created, className: 'recent', sort: '-createdAt', cell: ({ createdAt }) => <Time at={createdAt} isAgo /> },
    { title: texts.updated, className: 'recent', sort: '-updatedAt', cell: ({ updatedAt }) => <Time at={updatedAt} isAgo /> },
  ]
  return <Table label={frame.rooms} columns={columns} rows={rooms} keyOf={keyOf} onEnd={onEnd} sort="-updatedAt" isSearched />
}
