import { Link } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { useTexts } from '../preferences/preferences.js'
import { Copy } from './page.js'

export type Tone = 'good' | 'warn' | 'bad' | 'busy' | 'quiet'

interface BadgeProps {
  readonly tone?: Tone
  readonly title?: string
  readonly children: ReactNode
}

/** A word with a colour. The word alone says it too. */
export const Badge = ({ tone = 'quiet', title, children }: BadgeProps) => (
  <span className={`badge ${tone}`} title={title}>
    {children}
  </span>
)

interface RoomLinkProps {
  readonly roomId: string
  /** What the room is called: its id stands beside it. null: it has no name. */
  readonly name?: string | null
  readonly life?: number
  readonly children?: ReactNode
}

export const RoomLink = ({ roomId, name, life, children = roomId }: RoomLinkProps) => (
  <Link to="/rooms/$roomId" params={{ roomId }} search={{ life: life?.toString() }}>
    {name === undefined ? children : <strong>{name || roomId}</strong>}
    {name && <span className="quiet"> {roomId}</span>}
  </Link>
)

export const AccountLink = ({ account }: { readonly account: string | null | undefined }) =>
  account ? (
    <Link to="/accounts/$account" params={{ account }}>
      {account}
    </Link>
  ) : (
    <span className="quiet">–</span>
  )

/** Whether a field of a room says nothing. */
export const isNothing = (value: unknown): boolean =>
  value === null || value === undefined || value === '' || (Array.isArray(value) && value.length === 0)

/** A value of a room in words. */
export const Value = ({ value }: { readonly value: unknown }) => {
  const texts = useTexts()
  if (isNothing(value)) {
    return <span className="quiet">–</span>
  }
  if (typeof value === 'boolean') {
    return value ? texts.yes : texts.no
  }
  return Array.isArray(value) ? value.join(', ') : String(value)
}

/** @returns what people call a field; the API's name where there is no other */
export const fieldName = (names: Readonly<Record<string, string>>, field: string): string =>
  Object.hasOwn(names, field) ? names[field]! : field

/** What something is called, and what it is, for a `dl`. Nothing, where it is not known. */
export const Pair = ({ name, value }: { readonly name: string; readonly value: ReactNode }) =>
  isNothing(value) || value === false ? null : (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  )

/** A secret that is shown once. */
export const Secret = ({ secret }: { readonly secret: string }) => (
  <>
    <h3>{useTexts().keys.secret}</h3>
    <p className="row">
      <code>{secret}</code> <Copy text={secret} />
    </p>
  </>
)
