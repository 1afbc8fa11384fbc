import { useMutation } from '@tanstack/react-query'
import { Link, useLocation, useNavigate } from '@tanstack/react-router'
import { Search } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'
import { api, ledger, type Schemas } from '../api/client.js'
import { hasIndexLag } from '../api/completeness.js'
import { useHasScope } from '../api/session.js'
import { Form } from '../components/form.js'
import { ErrorNotice, TextLines } from '../components/page.js'
import { handlePickerArrowKeys, maxSuggestions, useDebouncedSearch } from '../components/pickers.js'
import { AccountLink, Badge, RoomLink } from '../components/inline.js'
import { useUiStrings } from '../preferences/preferences.js'

const isUuid = (text: string) => /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(text)
const isTyping = (target: EventTarget | null) => target instanceof HTMLElement && target.matches('input, textarea, select')

/** A global search box. It accepts an operation ID, an event ID, or part of a person's name, a command's reason, or a room's ID, name, or owner. */
export const GlobalSearch = () => {
  const texts = useUiStrings().layout
  const navigate = useNavigate()
  const hasScope = useHasScope()
  const field = useRef<HTMLInputElement>(null)
  const { href } = useLocation()
  // Remember the URL at which the text was typed, so that the search box clears when the user navigates to another page.
  const [typed, setTyped] = useState({ text: '', href })
  const text = typed.href === href ? typed.text : ''
  const { found: results, isCurrent } = useDebouncedSearch(text)
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      handlePickerArrowKeys(event)
      const isShortcut = event.key === '/' ? !isTyping(event.target) : event.key === 'k' && (event.ctrlKey || event.metaKey)
      if (!isShortcut) {
        return
      }
      event.preventDefault()
      field.current?.select()
    }
    document.addEventListener('keydown', onKey)
    return () => document.removeEventListener('keydown', onKey)
  }, [])

  /** Opens the page that exactly matches the search text. If there is none, opens the list of matching rooms. */
  const find = async (q: string) => {
    if (!q) {
      return
    }
    const { rooms, accounts, operations } = await ledger.search({ q })
    if (operations[0] && (operations[0].operationId === q || rooms.length + accounts.length + operations.length === 1)) {
      return navigate({ to: '/operations', search: { operationId: operations[0].operationId } })
    }
    if (rooms[0]?.roomId === q || (rooms.length === 1 && accounts.length + operations.length === 0)) {
      return navigate({ to: '/rooms/$roomId', params: { roomId: rooms[0]!.roomId } })
    }
    if (accounts[0]?.account === q) {
      return navigate({ to: '/accounts/$account', params: { account: q } })
    }
    // The list of rooms would be empty or would omit the operations, so leave the suggestions open.
    if (operations.length > 0 || (rooms.length === 0 && accounts.length > 0)) {
      return
    }
    if (isUuid(q) && hasScope('audit:read')) {
      return navigate({ to: '/events/$eventId', params: { eventId: q } })
    }
    return navigate({ to: '/rooms', search: { q } })
  }
  const submission = useMutation({ mutationFn: find })
  const error = submission.variables === text.trim() && submission.error
  return (
    <search className="picker">
      <Form onSubmit={() => submission.mutate(text.trim())}>
        <Search />
        <input
          ref={field}
          type="search"
          aria-label={texts.search}
          aria-keyshortcuts="/ Control+K"
          placeholder={texts.searchPlaceholder}
          autoComplete="off"
          value={text}
          onChange={({ target }) => setTyped({ text: target.value, href })}
        />
        <kbd aria-hidden="true">/</kbd>
      </Form>
      {error && (
        <ul className="found">
          <li>
            <ErrorNotice error={error} />
          </li>
        </ul>
      )}
      {results && !error && <Results results={results} isCurrent={isCurrent} text={text.trim()} />}
    </search>
  )
}

interface ResultsProps {
  readonly results: Schemas['SearchAnswer']
  readonly text: string
  /** False while the results are incomplete, or still belong to an earlier text. */
  readonly isCurrent: boolean
}

const Results = ({ results, text, isCurrent }: ResultsProps) => {
  const { layout, rooms: texts, suggestions, operations: operationTexts, auditLinks, completeness, viewAll } = useUiStrings()
  const canAudit = useHasScope()('audit:read')
  const { rooms, accounts, operations } = results
  const hasNoResults = rooms.length + accounts.length + operations.length === 0
  const mayBeEventId = canAudit && isUuid(text) && operations[0]?.operationId !== text
  if (hasNoResults && !isCurrent && !hasIndexLag(results)) {
    return null
  }
  return (
    <ul className="found" aria-label={suggestions}>
      {accounts.slice(0, maxSuggestions).map(({ account, activeRooms }) => (
        <li key={`account ${account}`}>
          <AccountLink account={account} /> <span className="quiet">{layout.accountSummary(activeRooms)}</span>
        </li>
      ))}
      {accounts.length > maxSuggestions && <li className="quiet">{layout.morePeople}</li>}
      {rooms.slice(0, maxSuggestions).map(({ roomId, roomName, owner, status }) => (
        <li key={`room ${roomId}`}>
          <RoomLink roomId={roomId} name={roomName} /> <span className="quiet">{owner}</span>{' '}
          {status === 'destroyed' && <Badge>{texts.statuses[status]}</Badge>}
        </li>
      ))}
      {rooms.length > maxSuggestions && (
        <li className="quiet">
          {layout.moreRooms}{' '}
          <Link to="/rooms" search={{ q: text }}>
            {viewAll}
          </Link>
        </li>
      )}
      {operations.slice(0, maxSuggestions).map(({ operationId, roomId }) => (
        <li key={operationId}>
          <Link to="/operations" search={{ operationId }}>
            {operationTexts.operation}
          </Link>{' '}
          <span className="quiet">{roomId}</span> <OperationReason operationId={operationId} />
        </li>
      ))}
      {operations.length > maxSuggestions && <li className="quiet">{layout.moreOperations}</li>}
      {hasIndexLag(results) && <li className="unsure">{completeness.indexBehind}</li>}
      {mayBeEventId && !hasIndexLag(results) && (
        <li>
          <Link to="/events/$eventId" params={{ eventId: text }}>
            {auditLinks.event}
          </Link>
        </li>
      )}
      {hasNoResults && !mayBeEventId && !hasIndexLag(results) && (
        <li className="quiet">
          <TextLines lines={[layout.noResults, layout.searched(text), texts.earlierTitles]} />
        </li>
      )}
    </ul>
  )
}

const OperationReason = ({ operationId }: { readonly operationId: string }) => {
  const { data } = api.useQuery('get', '/v1/operations/{operationId}', { params: { path: { operationId } } })
  return data?.reason && <q className="cut">{data.reason}</q>
}
