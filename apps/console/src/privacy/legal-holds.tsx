import { Plus, Scale } from 'lucide-react'
import { useState } from 'react'
import { api } from '../api/client.js'
import { flattenPages, paginationOptions, useLoadEveryPage } from '../api/pagination.js'
import { useHasScope } from '../api/session.js'
import { AuditLayout } from '../audit/audit-layout.js'
import { FilterBar, SelectFilter, useFilters } from '../components/filters.js'
import { AccountWithAvatar, Badge, Erased, Id, Reason, RoomLink } from '../components/inline.js'
import { Button, Notice, QueryResult, Section } from '../components/page.js'
import { Table, type TableColumn } from '../components/table.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { privacyTexts } from '../texts/privacy.js'
import { PlaceHoldDialog } from './place-hold-dialog.js'
import { ReleaseHoldDialog, type LegalHold } from './release-hold-dialog.js'

/** Lists the legal holds, and lets the user place and release them. `?holdIds=` limits the list to the holds that block an erasure. */
export const LegalHoldsPage = () => {
  const { legalHolds: texts } = usePageStrings(privacyTexts)
  const { fields, actor } = useUiStrings()
  const hasScope = useHasScope()
  const canManage = hasScope('audit:hold') || hasScope('admin')
  const [{ active, holdIds }, setFilters] = useFilters()
  const showAll = () => setFilters({ active })
  const [isPlacing, setPlacing] = useState(false)
  const [holdToRelease, setHoldToRelease] = useState<LegalHold>()
  const params = { query: { active: active ? active === 'true' : undefined, limit: 500 } }
  const query = api.useInfiniteQuery('get', '/v1/legal-holds', { params }, paginationOptions)
  useLoadEveryPage(query)
  const columns: readonly TableColumn<LegalHold>[] = [
    { title: texts.covers, className: 'account', cell: (hold) => <HoldSubject hold={hold} /> },
    {
      title: fields.reason,
      className: 'text',
      cell: ({ reason, holdId }) => (
        <>
          {reason ?? <Erased />}
          <span className="line quiet">
            <Id value={holdId} />
          </span>
        </>
      ),
    },
    {
      title: fields.status,
      className: 'narrow corner',
      cell: ({ releasedAt }) => (releasedAt ? <Badge>{texts.statuses.false}</Badge> : <Badge tone="busy">{texts.statuses.true}</Badge>),
    },
    {
      title: texts.placed,
      className: 'when',
      cell: ({ placedAt, placedBy }) => (
        <>
          <Time at={placedAt} />
          <span className="line quiet">{actor.requester(placedBy)}</span>
        </>
      ),
    },
    {
      title: texts.release,
      className: 'when',
      cell: (hold) =>
        hold.releasedAt ? (
          <>
            <Time at={hold.releasedAt} />
            {hold.releasedBy && <span className="line quiet">{actor.requester(hold.releasedBy)}</span>}
            <Reason reason={hold.releaseReason} reasonErased={hold.releaseReason === null} />
          </>
        ) : (
          canManage && <Button label={texts.release} onClick={() => setHoldToRelease(hold)} />
        ),
    },
  ]
  return (
    <AuditLayout>
      <Section
        title={texts.title}
        description={texts.description}
        actions={canManage && <Button kind="main" icon={Plus} label={texts.place} onClick={() => setPlacing(true)} />}
      >
        <FilterBar>
          <SelectFilter name="active" label={fields.status} options={texts.statuses} />
        </FilterBar>
        {holdIds !== undefined && (
          <Notice title={texts.onlyBlocking}>
            <Button label={texts.showAll} onClick={showAll} />
          </Notice>
        )}
        <QueryResult query={query}>
          {(data) => (
            <Table
              label={texts.title}
              columns={columns}
              rows={flattenPages(data).filter(({ holdId }) => holdIds?.split(',').includes(holdId) ?? true)}
              keyOf={({ holdId }) => holdId}
              pageSize={20}
              emptyText={texts.empty}
              emptyIcon={Scale}
            />
          )}
        </QueryResult>
      </Section>
      {isPlacing && <PlaceHoldDialog onClose={() => setPlacing(false)} />}
      {holdToRelease && <ReleaseHoldDialog hold={holdToRelease} onClose={() => setHoldToRelease(undefined)} />}
    </AuditLayout>
  )
}

const HoldSubject = ({ hold: { roomId, account, scope, covers, warning, releasedAt } }: { readonly hold: LegalHold }) => {
  const { kinds, scopes, roomCount, matchesNothing } = usePageStrings(privacyTexts).legalHolds
  return (
    <>
      {roomId ? <RoomLink roomId={roomId} /> : <AccountWithAvatar account={account} />}
      <span className="line quiet">
        {roomId ? kinds.roomId : kinds.account} · {roomCount(covers.rooms)}
      </span>
      {scope === 'broadcasts' && <span className="line quiet">{scopes.broadcasts}</span>}
      {warning && covers.rooms === 0 && !releasedAt && <Badge tone="warn">{matchesNothing}</Badge>}
    </>
  )
}
