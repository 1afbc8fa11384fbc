import { Undo2 } from 'lucide-react'
import { useState, type ReactNode } from 'react'
import { ChangeOwnerDialog } from '../commands/dialogs.js'
import type { Schemas } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { Button, Section } from '../components/page.js'
import { AccountLink, Avatar, Badge, isEmptyValue, DescriptionItem, FieldValue } from '../components/inline.js'
import { Time, usePageStrings, useTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { TimeOrRange } from '../components/provenance.js'
import { roomPageTexts } from '../texts/room-page.js'
import { usePointInTimeParams } from './url-selection.js'
import { selectBroadcastOwners, useOwnerTrail } from './owner-trail.js'

interface RoomSummaryProps {
  readonly room: Schemas['Room']
  readonly isNow: boolean
}

/** Shows a room's state and flags the fields whose values are uncertain. */
export const RoomSummary = ({ room, isNow, description }: RoomSummaryProps & { readonly description: ReactNode }) => {
  const texts = usePageStrings(roomPageTexts)
  const { rooms, fields } = useUiStrings()
  const { status, admins, info, createdAt, updatedAt, destroyedAt, destroyCause, statistics, metadata } = room
  const withLabels = (values: object) => Object.entries(values).map(([name, value]) => [getFieldLabel(fields, name), value, name] as const)
  const details: readonly (readonly [label: string, value: unknown, field?: string])[] = [
    // An uncertain property is null too, and has a note of its own.
    ...withLabels(info).filter(([, , name]) => !room.uncertain?.some(({ field }) => field === name)),
    ...Object.entries(metadata),
  ].filter(([, value]) => value === null || !isEmptyValue(value))
  return (
    <Section
      title={isNow ? texts.currentState : texts.pastState}
      description={description}
      actions={status && <Badge tone={status === 'active' ? 'good' : 'quiet'}>{rooms.statuses[status]}</Badge>}
      isCard
    >
      <OwnerHeadline room={room} isNow={isNow} />
      <UncertaintyNotes room={room} isNow={isNow} />
      <dl className="pairs divided compact">
        <DescriptionItem name={rooms.created} value={<Time at={createdAt} />} />
        <DescriptionItem name={rooms.updated} value={<Time at={updatedAt} />} />
        <DescriptionItem name={texts.lastReported} value={isNow && <Time at={room.vendorHeardAt} />} />
        {withLabels(statistics ?? {}).map(([label, value, field]) => (
          <DescriptionItem key={field} name={label} value={value !== null && <FieldValue field={field} value={value} />} />
        ))}
      </dl>
      <details>
        <summary>{texts.details}</summary>
        <dl className="pairs">
          <DescriptionItem
            name={fields.admins}
            value={admins.map((account) => (
              <AccountLink key={account} account={account} />
            ))}
          />
          <DescriptionItem name={texts.destroyed} value={destroyedAt && <Time at={destroyedAt} />} />
          <DescriptionItem name={texts.cause} value={destroyCause && getFieldLabel(texts.destroyCauses, destroyCause)} />
          {/* The key includes the index, because a metadata key can match a field name. */}
          {details.map(([name, value, field], index) => (
            <DescriptionItem key={`${index} ${name}`} name={name} value={<FieldValue field={field} value={value} />} />
          ))}
        </dl>
      </details>
    </Section>
  )
}

/** Shows the owner and when they took over, with an option to transfer the room back to the previous owner. */
const OwnerHeadline = ({ room, isNow }: RoomSummaryProps) => {
  const texts = usePageStrings(roomPageTexts)
  const { commands } = useUiStrings()
  const formatTime = useTimeFormat()
  const canCommand = useHasScope()('rooms:command')
  const [isTransferringBack, setTransferringBack] = useState(false)
  const { at, knownAt } = usePointInTimeParams()
  const { data } = useOwnerTrail(room)
  const { roomId, life, owner, status, destroyedAt, uncertain } = room
  const owners = data ? selectBroadcastOwners(data, life, at).filter(({ possible }) => !possible) : []
  // A possible owner has split the current owner's period.
  const index = owners.findLastIndex(({ to }, position) => to === owner && owners[position - 1]?.to !== owner)
  const current = owners[index]
  const previousOwner = owners[index - 1]?.to
  const when = [at && texts.atTime(formatTime(at)), knownAt && texts.asKnownAt(formatTime(knownAt))].filter(Boolean).join(', ')
  const ownerUncertainty = uncertain?.find(({ field }) => field === 'owner')
  const knownOwners = owner ? [owner] : []
  const accounts = ownerUncertainty ? ownerUncertainty.candidates.map(String) : knownOwners
  const links = accounts.map((account) => <AccountLink key={account} account={account} />)
  const canTransferBack = previousOwner !== undefined && previousOwner !== owner && !/erased:\d+$/.test(previousOwner)
  const isDestroyed = status === 'destroyed'
  const since = isDestroyed ? (
    <Time at={destroyedAt} isRelative={isNow} />
  ) : (
    current && <TimeOrRange at={current.since} within={current.sinceWithin} isRelative={isNow} />
  )
  return (
    <div className="lead owner">
      {accounts.length === 1 && !ownerUncertainty && <Avatar account={accounts[0]!} />}
      <div>
        <p className="result">{texts.ownerSentence(when, links, isDestroyed)}</p>
        {since && (
          <p className="quiet">
            {isDestroyed ? texts.destroyedPrefix : texts.becameOwnerPrefix} {since}
          </p>
        )}
      </div>
      {isNow && canCommand && status === 'active' && canTransferBack && (
        <Button icon={Undo2} label={commands.transferBack(previousOwner)} onClick={() => setTransferringBack(true)} />
      )}
      {isTransferringBack && (
        <ChangeOwnerDialog key={roomId} room={room} newOwner={previousOwner} onClose={() => setTransferringBack(false)} />
      )}
    </div>
  )
}

/** Lists the room fields whose values are uncertain, and warns if an operation is pending. */
const UncertaintyNotes = ({ room, isNow }: RoomSummaryProps) => {
  const texts = usePageStrings(roomPageTexts)
  const { rooms, fields, erased } = useUiStrings()
  const formatTime = useTimeFormat()
  const { uncertain = [], pendingOperations } = room
  return (
    <ul className="stack">
      {uncertain.map(({ field, candidates, after, by }) => (
        <li key={field}>
          <Badge tone="warn">{rooms.flags.uncertain}</Badge>{' '}
          {texts.uncertain(
            getFieldLabel(fields, field),
            candidates.map((value) => rooms.statuses[value as 'active'] ?? String(value ?? erased)),
            after && formatTime(after),
            formatTime(by),
          )}
        </li>
      ))}
      {isNow && pendingOperations.length > 0 && <li>{texts.mayChange}</li>}
    </ul>
  )
}
