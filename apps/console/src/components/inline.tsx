import { TriangleAlert, type LucideIcon } from 'lucide-react'
import type { CSSProperties, ReactNode } from 'react'
import { useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { PageLink } from './page-link.js'
import { CopyableText, CopyButton } from './page.js'

export type StatusTone = 'good' | 'warn' | 'bad' | 'busy' | 'quiet'

interface BadgeProps {
  readonly tone?: StatusTone
  readonly title?: string
  readonly children: ReactNode
}

/** A colored label. For accessibility, its text must be understandable without the color. */
export const Badge = ({ tone = 'quiet', title, children }: BadgeProps) => (
  <span className={`badge ${tone}`} title={title}>
    {children}
  </span>
)

/** An icon that marks a figure as doubtful. Its tooltip gives the reason. */
export const Caveat = ({ text, icon: Icon = TriangleAlert }: { readonly text: string; readonly icon?: LucideIcon }) => (
  <span className="caveat unsure" role="img" aria-label={text} title={text}>
    <Icon />
  </span>
)

/** Shorter IDs are never truncated and are easy to retype, so a copy button would only add a tab stop. */
const minCopyableLength = 12

/** Keeps an ID on one line, and truncates it if needed. `children` replaces the plain ID, for example with a link. */
export const Id = ({ value, children }: { readonly value: string; readonly children?: ReactNode }) => {
  const { copyId } = useUiStrings()
  return (
    <span className="id">
      {children ?? <span title={value}>{value}</span>}
      {value.length >= minCopyableLength && <CopyButton text={value} label={copyId} isCompact />}
    </span>
  )
}

/** Something that belongs to a broadcast. The room's page finds the broadcast's number, which most lists do not have. */
export type BroadcastReference =
  | { readonly operationId: string }
  | { readonly occurredAt: string; readonly eventId?: string | undefined }
  /** The room's last fact that had been recorded by then. */
  | { readonly recordedBy: string }

interface RoomLinkProps {
  readonly roomId: string
  /** The room's name, shown next to its ID. Pass null for a room that has no name. */
  readonly name?: string | null
  /** The broadcast to open. Without `life` or `broadcastOf`, the link opens the room as it is now. */
  readonly life?: number | undefined
  readonly broadcastOf?: BroadcastReference | undefined
  readonly children?: ReactNode
}

export const RoomLink = ({ roomId, name, life, broadcastOf, children = roomId }: RoomLinkProps) => (
  <Id value={roomId}>
    <PageLink
      to="/rooms/$roomId"
      params={{ roomId }}
      search={{ life: life?.toString(), ...broadcastOf }}
      title={name ? `${name}\n${roomId}` : roomId}
    >
      {name === undefined ? children : <strong dir="auto">{name || roomId}</strong>}
      {name && <span className="quiet room-id"> {roomId}</span>}
    </PageLink>
  </Id>
)

export const AccountLink = ({ account }: { readonly account: string | null | undefined }) =>
  account ? (
    <PageLink to="/accounts/$account" params={{ account }} title={account}>
      {account}
    </PageLink>
  ) : (
    <span className="quiet">–</span>
  )

/** Returns a style that gives an account the same color wherever it appears. */
export const getAccountColorStyle = (account: string): CSSProperties => {
  let hash = 0
  for (const character of account) {
    hash = (hash * 271 + character.codePointAt(0)!) % 1_000_003
  }
  // Multiplying by the golden ratio gives similar IDs, such as consecutive numbers, very different hues. The hues range from green to
  // pink, because amber and red are reserved for warnings.
  return { '--hue': 135 + Math.round(((hash * 1.618034) % 1) * 225) } as CSSProperties
}

/** A decorative circle with the first letter of an account. */
export const Avatar = ({ account }: { readonly account: string }) => (
  <span className="avatar" aria-hidden="true" data-initial={Array.from(account)[0]?.toUpperCase()} style={getAccountColorStyle(account)} />
)

export const AccountWithAvatar = ({ account }: { readonly account: string | null | undefined }) => (
  <span className="with-avatar">
    {account && <Avatar account={account} />}
    <Id value={account ?? ''}>
      <AccountLink account={account} />
    </Id>
  </span>
)

export const EventLink = ({ eventId, children }: { readonly eventId: string; readonly children: ReactNode }) => (
  <PageLink to="/events/$eventId" params={{ eventId }}>
    {children}
  </PageLink>
)

export const OperationLink = ({ operationId, children }: { readonly operationId: string; readonly children: ReactNode }) => (
  <PageLink to="/operations" search={{ operationId }}>
    {children}
  </PageLink>
)

/** Returns whether a value is null, undefined, an empty string, or an empty array. */
export const isEmptyValue = (value: unknown): boolean =>
  value === null || value === undefined || value === '' || (Array.isArray(value) && value.length === 0)

/** Stands for a value that an erasure removed. */
export const Erased = () => <em className="quiet">{useUiStrings().erased}</em>

/** Quotes the reason of a command on a line of its own. Renders nothing if none was given. */
export const Reason = ({
  reason,
  reasonErased,
}: {
  readonly reason?: string | null | undefined
  readonly reasonErased?: boolean | undefined
}) => {
  const texts = useUiStrings()
  if (reasonErased) {
    return <em className="line quiet">{texts.reasonErased}</em>
  }
  return reason && <q className="line">{reason}</q>
}

/** Formats the value of a room property for display. Only an erasure sets a property to null. */
export const FieldValue = ({ field, value }: { readonly field?: string | undefined; readonly value: unknown }) => {
  const texts = useUiStrings()
  if (value === null) {
    return <Erased />
  }
  if (isEmptyValue(value)) {
    return <span className="quiet">–</span>
  }
  if (typeof value === 'boolean') {
    return value ? texts.yes : texts.no
  }
  if (field === 'takeSeatMode') {
    return getFieldLabel(texts.seatModes, String(value))
  }
  return Array.isArray(value) ? value.join(', ') : String(value)
}

interface DescriptionItemProps {
  readonly name: string
  readonly value: ReactNode
  /** `Caveat` icons beside the name. */
  readonly marks?: ReactNode
  /** A short remark below the value. */
  readonly note?: string | undefined
}

/** A name and value for a `dl` element. Renders nothing if the value is empty. */
export const DescriptionItem = ({ name, value, marks, note }: DescriptionItemProps) =>
  isEmptyValue(value) || value === false ? null : (
    <div>
      <dt>
        {name}
        {marks}
      </dt>
      <dd>{value}</dd>
      {note && <dd className="note">{note}</dd>}
    </div>
  )

/** Displays a secret that cannot be retrieved again, with a copy button. */
export const SecretValue = ({ secret }: { readonly secret: string }) => (
  <>
    <h3>{useUiStrings().keys.secret}</h3>
    <CopyableText text={secret} />
  </>
)
