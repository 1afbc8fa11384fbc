import { Link, useLocation, useNavigate } from '@tanstack/react-router'
import { useEffect, useRef, useState } from 'react'
import { client, type Schemas } from '../api/client.js'
import { useCan } from '../api/session.js'
import { Form } from '../parts/form.js'
import { goByArrows, useFound } from '../parts/pickers.js'
import { AccountLink, Badge, RoomLink } from '../parts/small.js'
import { useTexts } from '../preferences/preferences.js'

const isId = (text: string) => /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(text)
const isTyping = (target: EventTarget | null) => target instanceof HTMLElement && target.matches('input, textarea, select')

/** One field for whatever somebody remembers: a part of a room's id, name or owner, an account, the id of an operation or an event. */
export const Search = () => {
  const texts = useTexts().frame
  const go = useNavigate()
  const can = useCan()
  const field = useRef<HTMLInputElement>(null)
  const { href } = useLocation()
  // Once another page is open, what was typed has done its work.
  const [typed, setTyped] = useState({ text: '', href })
  const text = typed.href === href ? typed.text : ''
  const { found } = useFound(text)
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      goByArrows(event)
      const isAsked = event.key === '/' ? !isTyping(event.target) : event.key === 'k' && (event.ctrlKey || event.metaKey)
      if (!isAsked) {
        return
      }
      event.preventDefault()
      field.current?.select()
    }
    document.addEventListener('keydown', onKey)
    return () => document.removeEventListener('keydown', onKey)
  }, [])

  /** Opens what the text names, or the list of rooms that it may mean. */
  const find = async (q: string) => {
    if (!q) {
      return
    }
    const { data } = await client.GET('/v1/search', { params: { query: { q } } })
    const { rooms = [], accounts = [], operations = [] } = data ?? {}
    if (operations.length > 0) {
      return go({ to: '/operations', search: { operationId: q } })
    }
    if (rooms[0]?.roomId === q || (rooms.length === 1 && accounts.length === 0)) {
      return go({ to: '/rooms/$roomId', params: { roomId: rooms[0]!.roomId } })
    }
    if (accounts[0]?.account === q) {
      return go({ to: '/accounts/$account', params: { account: q } })
    }
    if (isId(q) && can('audit:read')) {
      return go({ to: '/events/$eventId', params: { eventId: q } })
    }
    return go({ to: '/rooms', search: { q } })
  }
  return (
    <search className="picker">
      <Form onSend={() => find(text.trim())}>
        <input
          ref={field}
          type="search"
          aria-label={texts.find}
          aria-keyshortcuts="/ Control+K"
          placeholder={texts.findDetail}
          autoComplete="off"
          value={text}
          onChange={({ target }) => setTyped({ text: target.value, href })}
        />
      </Form>
      {found && <Results found={found} text={text.trim()} />}
    </search>
  )
}

const Results = ({ found, text }: { readonly found: Schemas['SearchAnswer']; readonly text: string }) => {
  const { frame, rooms: texts, suggestions, operations: words, audit } = useTexts()
  const mayAudit = useCan()('audit:read')
  const { rooms, accounts, operations } = found
  const isNothing = rooms.length + accounts.length + operations.length === 0
  return (
    <ul className="found" aria-label={suggestions}>
      {accounts.map(({ account, activeRooms }) => (
        <li key={`account ${account}`}>
          <AccountLink account={account} /> <span className="quiet">{frame.owns(activeRooms)}</span>
        </li>
      ))}
      {rooms.map(({ roomId, roomName, owner, status }) => (
        <li key={`room ${roomId}`}>
          <RoomLink roomId={roomId} name={roomName} /> <span className="quiet">{owner}</span>{' '}
          {status === 'destroyed' && <Badge>{texts.statuses[status]}</Badge>}
        </li>
      ))}
      {operations.map(({ operationId, roomId }) => (
        <li key={operationId}>
          <Link to="/operations" search={{ operationId }}>
            {words.operation}
          </Link>{' '}
          <span className="quiet">{roomId}</span>
        </li>
      ))}
      {isNothing && (
        <li className="quiet">
          {isId(text) && mayAudit ? (
            <Link to="/events/$eventId" params={{ eventId: text }}>
              {audit.event}
            </Link>
          ) : (
            frame.nothingFound
          )}
        </li>
      )}
    </ul>
  )
}
