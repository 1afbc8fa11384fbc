import { Link } from '@tanstack/react-router'
import { useEffect, useRef, useState, type ComponentProps, type ReactNode } from 'react'
import { canRetry, problemOf } from '../api/client.js'
import { useTexts, useTimeFormat } from '../preferences/preferences.js'

interface PageProps {
  readonly title: string
  /** Beside the title: what can be done here. */
  readonly actions?: ReactNode
  readonly children: ReactNode
}

/** A screen with its title, which a screen reader hears and the browser's tab shows when the screen opens. */
export const Page = ({ title, actions, children }: PageProps) => {
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    document.title = `${title} · Room Ledger`
  }, [title])
  useEffect(() => {
    // The first screen is read from its beginning; on the next ones the focus would stay with a link that is gone.
    if (document.activeElement !== document.body) {
      heading.current?.focus({ preventScroll: true })
    }
  }, [])
  return (
    <>
      <header>
        <h1 ref={heading} tabIndex={-1}>
          {title}
        </h1>
        {actions && <div className="row">{actions}</div>}
      </header>
      {children}
    </>
  )
}

/** A part of a screen that is found by its heading. */
export const Section = ({ title, actions, children }: PageProps) => (
  <section aria-label={title} className="card">
    <header>
      <h2>{title}</h2>
      {actions && <div className="row">{actions}</div>}
    </header>
    {children}
  </section>
)

interface ButtonProps extends Omit<ComponentProps<'button'>, 'children'> {
  readonly label: ReactNode
  /** `plain`: looks like a link. */
  readonly kind?: 'main' | 'second' | 'danger' | 'plain'
}

/** Does something on the page; a form is sent by a button of its own. */
export const Button = ({ label, kind = 'second', ...others }: ButtonProps) => (
  <button type="button" className={kind} {...others}>
    {label}
  </button>
)

interface NoticeProps {
  readonly title: string
  readonly children?: ReactNode
  /** Read out at once. */
  readonly role?: 'alert'
  readonly tone?: 'good' | 'bad' | undefined
}

/** Something that a screen says instead of its data: a title, a sentence, perhaps what to do about it. */
export const Notice = ({ title, children, role, tone = role && 'bad' }: NoticeProps) => (
  <div className={`notice ${tone ?? ''}`} role={role}>
    <strong>{title}</strong>
    {children && <p>{children}</p>}
  </div>
)

/** What went wrong, if anything did, in the service's own words, with the id under which its log has it. */
export const Failure = ({ error, onRetry }: { readonly error: unknown; readonly onRetry?: () => unknown }) => {
  const texts = useTexts().states
  if (!error) {
    return null
  }
  const { status, title, detail, errors = {}, requestId } = problemOf(error)
  const problems = Object.entries(errors).map(([field, all]) =>
    all.map((one) => (one.startsWith(field) ? one : `${field}: ${one}`)).join('; '),
  )
  return (
    <Notice role="alert" title={status === 0 ? texts.away : status === 403 ? texts.forbidden : title}>
      {/* `detail` repeats the first of the problems. */}
      {status === 0 ? texts.awayDetail : problems.length === 0 && detail}
      <Lines of={problems} />
      {requestId && <span className="line quiet">{texts.requestId(requestId)}</span>}
      {onRetry && canRetry(error) && <Button kind="main" label={texts.retry} onClick={() => void onRetry()} />}
    </Notice>
  )
}

/** Texts, each in a line of its own. */
export const Lines = ({ of, className = 'line' }: { readonly of: readonly string[]; readonly className?: string }) =>
  of.map((text) => (
    <span key={text} className={className}>
      {text}
    </span>
  ))

interface Query<Data> {
  readonly data: Data | undefined
  readonly error: unknown
  /** When `data` was read, in milliseconds. */
  readonly dataUpdatedAt?: number
  readonly refetch: () => unknown
}

/** Shows what a query has read, or that it is still being read, or why it cannot be. What was read before stays, with the failure above it. */
export const Loaded = <Data,>({ query, children }: { readonly query: Query<Data>; readonly children: (data: Data) => ReactNode }) => {
  const { data, error, dataUpdatedAt, refetch } = query
  const texts = useTexts().states
  const time = useTimeFormat()
  return (
    <>
      <Failure error={error} onRetry={refetch} />
      {error !== null && dataUpdatedAt ? <p>{texts.shownFrom(time(new Date(dataUpdatedAt).toISOString()))}</p> : null}
      {data === undefined ? error === null && <Loading /> : children(data)}
    </>
  )
}

export const Loading = ({ text }: { readonly text?: string }) => {
  const { loading } = useTexts().states
  return (
    <p className={`quiet loading ${text ? 'waiting' : ''}`} aria-busy="true">
      {text ?? loading}
    </p>
  )
}

/** Puts a text on the clipboard, and says so. */
export const Copy = ({ text }: { readonly text: string }) => {
  const texts = useTexts()
  const [copied, setCopied] = useState(false)
  const copy = async () => {
    await navigator.clipboard.writeText(text)
    setCopied(true)
    setTimeout(() => setCopied(false), 2_000)
  }
  // Browsers have it for pages that came by TLS, or from this very machine.
  if (!isSecureContext) {
    return null
  }
  return <Button kind="plain" label={<span aria-live="polite">{copied ? texts.copied : texts.copy}</span>} onClick={() => void copy()} />
}

/** Text as a program has it. It can be reached by keys, since a long one scrolls. */
export const Code = ({ children }: { readonly children: string }) => (
  // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
  <pre tabIndex={0}>{children}</pre>
)

export const Json = ({ value }: { readonly value: unknown }) => (
  <Code>{typeof value === 'string' ? value : JSON.stringify(value, null, 2)}</Code>
)

/** In the place of a screen that could not be shown: its files cannot be loaded, or it has a defect. The rest of the page still works. */
export const Broken = ({ error }: { readonly error: unknown }) => {
  const texts = useTexts().states
  return (
    <Notice role="alert" title={texts.broken}>
      {error instanceof Error && error.message}
      <Button kind="main" label={texts.reload} onClick={() => location.reload()} />
    </Notice>
  )
}

export const NotFound = () => {
  const texts = useTexts().states
  return (
    <Page title={texts.noPage}>
      <p>
        <Link to="/">{texts.start}</Link>
      </p>
    </Page>
  )
}
