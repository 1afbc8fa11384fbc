import { Link } from '@tanstack/react-router'
import { useEffect, useRef, useState, type ComponentProps, type ReactNode } from 'react'
import { canRetry, toProblem } from '../api/client.js'
import { useUiStrings, useTimeFormat } from '../preferences/preferences.js'

interface PageProps {
  readonly title: string
  /** Controls shown next to the title. */
  readonly actions?: ReactNode
  readonly children: ReactNode
}

/** A page with a title, which appears in the browser tab and is announced by screen readers when the page opens. */
export const Page = ({ title, actions, children }: PageProps) => {
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    document.title = `${title} · Room Ledger`
  }, [title])
  useEffect(() => {
    // After navigation, move the focus from the clicked link to the heading. The initial load does not need this, because screen readers
    // already start at the top.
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

/** A card with a heading, exposed to screen readers as a named region. */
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
  /** The button's visual style. `plain` makes it look like a link. */
  readonly kind?: 'main' | 'second' | 'danger' | 'plain'
}

/** A button that never submits a form. Use `SubmitButton` for that. */
export const Button = ({ label, kind = 'second', ...props }: ButtonProps) => (
  <button type="button" className={kind} {...props}>
    {label}
  </button>
)

interface NoticeProps {
  readonly title: string
  readonly children?: ReactNode
  /** Set to `alert` to make screen readers announce the notice immediately. */
  readonly role?: 'alert'
  readonly tone?: 'good' | 'bad' | undefined
}

/** A message box with a title and optional details, typically shown in place of data. */
export const Notice = ({ title, children, role, tone = role && 'bad' }: NoticeProps) => (
  <div className={`notice ${tone ?? ''}`} role={role}>
    <strong>{title}</strong>
    {children && <p>{children}</p>}
  </div>
)

/** Shows the service's error message and the request ID for finding it in the logs. Renders nothing if there is no error. */
export const ErrorNotice = ({ error, onRetry }: { readonly error: unknown; readonly onRetry?: () => unknown }) => {
  const texts = useUiStrings().states
  if (!error) {
    return null
  }
  const { status, title, detail, errors = {}, requestId } = toProblem(error)
  const fieldErrors = Object.entries(errors).map(([field, messages]) =>
    messages.map((message) => (message.startsWith(field) ? message : `${field}: ${message}`)).join('; '),
  )
  const titlesByStatus: Readonly<Record<number, string>> = { 0: texts.unreachable, 403: texts.forbidden }
  return (
    <Notice role="alert" title={titlesByStatus[status] ?? title}>
      {/* Omit `detail` if there are field errors, because it repeats the first one. */}
      {status === 0 ? texts.unreachableDetail : fieldErrors.length === 0 && detail}
      <TextLines lines={fieldErrors} />
      {requestId && <span className="line quiet">{texts.requestId(requestId)}</span>}
      {onRetry && canRetry(error) && <Button kind="main" label={texts.retry} onClick={() => void onRetry()} />}
    </Notice>
  )
}

/** Renders each string on its own line. */
export const TextLines = ({ lines, className = 'line' }: { readonly lines: readonly string[]; readonly className?: string }) =>
  lines.map((text) => (
    <span key={text} className={className}>
      {text}
    </span>
  ))

interface Query<Data> {
  readonly data: Data | undefined
  readonly error: unknown
  /** When `data` was fetched, in Unix milliseconds. */
  readonly dataUpdatedAt?: number
  readonly refetch: () => unknown
}

/** Renders a query's data, a loading indicator, or an error. If a refetch fails, the stale data stays visible below the error. */
export const QueryResult = <Data,>({ query, children }: { readonly query: Query<Data>; readonly children: (data: Data) => ReactNode }) => {
  const { data, error, dataUpdatedAt, refetch } = query
  const texts = useUiStrings().states
  const formatTime = useTimeFormat()
  return (
    <>
      <ErrorNotice error={error} onRetry={refetch} />
      {error !== null && dataUpdatedAt ? <p>{texts.staleData(formatTime(new Date(dataUpdatedAt).toISOString()))}</p> : null}
      {data === undefined ? error === null && <LoadingIndicator /> : children(data)}
    </>
  )
}

export const LoadingIndicator = ({ text }: { readonly text?: string }) => {
  const { loading } = useUiStrings().states
  return (
    <p className={`quiet loading ${text ? 'waiting' : ''}`} aria-busy="true">
      {text ?? loading}
    </p>
  )
}

/** A button that copies text to the clipboard and briefly confirms it. */
export const CopyButton = ({ text }: { readonly text: string }) => {
  const texts = useUiStrings()
  const [copied, setCopied] = useState(false)
  const copy = async () => {
    await navigator.clipboard.writeText(text)
    setCopied(true)
    setTimeout(() => setCopied(false), 2_000)
  }
  // The Clipboard API is available only over HTTPS or on localhost.
  if (!isSecureContext) {
    return null
  }
  return <Button kind="plain" label={<span aria-live="polite">{copied ? texts.copied : texts.copy}</span>} onClick={() => void copy()} />
}

/** A code block. It is focusable so that keyboard users can scroll long content. */
export const CodeBlock = ({ children }: { readonly children: string }) => (
  // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
  <pre tabIndex={0}>{children}</pre>
)

export const JsonBlock = ({ value }: { readonly value: unknown }) => (
  <CodeBlock>{typeof value === 'string' ? value : JSON.stringify(value, null, 2)}</CodeBlock>
)

/** Replaces a page that failed to load or threw an error. The rest of the console keeps working. */
export const PageError = ({ error }: { readonly error: unknown }) => {
  const texts = useUiStrings().states
  return (
    <Notice role="alert" title={texts.pageError}>
      {error instanceof Error && error.message}
      <Button kind="main" label={texts.reload} onClick={() => location.reload()} />
    </Notice>
  )
}

export const NotFoundPage = () => {
  const texts = useUiStrings().states
  return (
    <Page title={texts.pageNotFound}>
      <p>
        <Link to="/">{texts.goHome}</Link>
      </p>
    </Page>
  )
}
