import { Link } from '@tanstack/react-router'
import { Check, CircleAlert, CircleCheck, Compass, Copy, Download, Info, TriangleAlert, type LucideIcon } from 'lucide-react'
import { use, useEffect, useRef, useState, type ComponentProps, type ReactNode } from 'react'
import { canRetry, checkSession, isNotCaughtUp, isStoreUnavailable, ForeignResponseError, toProblem } from '../api/client.js'
import { hasIndexLag } from '../api/completeness.js'
import { SilenceError } from '../api/silence.js'
import { usePreferences, useUiStrings, useTimeFormat } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { describeProblem } from '../texts/problem-details.js'
import { describeFieldErrors, FieldErrorsContext } from './field-errors.js'
import { SendingContext } from './sending.js'

interface PageProps {
  readonly title: string
  /** Shown below the title. */
  readonly description?: ReactNode
  /** Controls shown next to the title. */
  readonly actions?: ReactNode
  readonly children: ReactNode
}

/** A page with a title, which appears in the browser tab and is announced by screen readers when the page opens. */
export const Page = ({ title, description, actions, children }: PageProps) => {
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
        <div className="heading">
          <h1 ref={heading} tabIndex={-1}>
            {title}
          </h1>
          {description && <div className="quiet">{description}</div>}
        </div>
        {actions && <div className="row">{actions}</div>}
      </header>
      {children}
    </>
  )
}

interface SectionProps extends PageProps {
  /** Draws a frame around the section. Use it only for the primary element of a page. */
  readonly isCard?: boolean
}

/** A part of a page with a heading, exposed to screen readers as a named region. */
export const Section = ({ title, description, actions, isCard, children }: SectionProps) => (
  <section aria-label={title} className={isCard ? 'card' : undefined}>
    <header>
      <div className="heading">
        <h2>{title}</h2>
        {description && <p className="quiet small">{description}</p>}
      </div>
      {actions && <div className="row">{actions}</div>}
    </header>
    {children}
  </section>
)

interface ButtonProps extends Omit<ComponentProps<'button'>, 'children'> {
  /** Omit the label only for a button that has an icon and an `aria-label`. */
  readonly label?: ReactNode
  readonly icon?: LucideIcon | undefined
  /** The button's visual style. `plain` has no border. */
  readonly kind?: 'main' | 'second' | 'danger' | 'plain'
}

/** A button that never submits a form. Use `SubmitButton` for that. */
export const Button = ({ label, icon: Icon, kind = 'second', disabled, ...props }: ButtonProps) => (
  <button type="button" className={kind} disabled={use(SendingContext) || disabled} {...props}>
    {Icon && <Icon />}
    {label}
  </button>
)

interface DownloadLinkProps extends Pick<ButtonProps, 'label' | 'kind' | 'title'> {
  readonly href: string
  /** By default, the service names the file. */
  readonly fileName?: string
}

/** A link that downloads a file and looks like a button. The browser does not say why a download fails, so a click checks the session. */
export const DownloadLink = ({ label, title, href, fileName = '', kind = 'second' }: DownloadLinkProps) => (
  <a className={`button ${kind}`} href={href} title={title} download={fileName} onClick={checkSession}>
    <Download />
    {label}
  </a>
)

export const noticeIcons = { good: CircleCheck, warn: TriangleAlert, bad: CircleAlert, info: Info }

interface NoticeProps {
  readonly title: string
  readonly children?: ReactNode
  /** Block content, which the paragraph around `children` cannot contain. */
  readonly footer?: ReactNode
  /** Set to `alert` to make screen readers announce the notice immediately. */
  readonly role?: 'alert'
  readonly tone?: keyof typeof noticeIcons
}

/** A message box with a title and optional details. */
export const Notice = ({ title, children, footer, role, tone = role ? 'bad' : 'info' }: NoticeProps) => {
  const Icon = noticeIcons[tone]
  return (
    <div className={`notice ${tone}`} role={role}>
      <Icon />
      <strong>{title}</strong>
      {children && <p>{children}</p>}
      {footer}
    </div>
  )
}

interface EmptyStateProps {
  readonly title: string
  /** Shown above the message. Set it if the message is the only content of the page. */
  readonly icon?: LucideIcon | undefined
  readonly children?: ReactNode
}

/** A placeholder shown when there is no data to display. */
export const EmptyState = ({ title, icon: Icon, children }: EmptyStateProps) => (
  <div className="empty">
    {Icon && <Icon />}
    <p>{title}</p>
    {children && <p>{children}</p>}
  </div>
)

/** Shows the service's error message and the request ID for finding it in the logs. Renders nothing if there is no error. */
export const ErrorNotice = ({ error, onRetry }: { readonly error: unknown; readonly onRetry?: () => unknown }) => {
  const strings = useUiStrings()
  const { states: texts, problems, fields } = strings
  const { language } = usePreferences()
  const shownFields = use(FieldErrorsContext)
  if (!error) {
    return null
  }
  if (error instanceof ForeignResponseError) {
    return (
      <Notice role="alert" title={texts.foreignResponse}>
        {texts.foreignResponseDetail}
        <Button label={texts.reload} onClick={() => location.reload()} />
      </Notice>
    )
  }
  const problem = toProblem(error)
  const { type, status, title, vendor, requestId } = problem
  const [failureTitle, failureDetail] =
    error instanceof SilenceError ? [texts.silent, texts.silentDetail] : [texts.unreachable, texts.unreachableDetail]
  const titlesByStatus: Readonly<Record<number, string>> = { 0: failureTitle, 403: texts.forbidden }
  const isTranslated = language !== 'en'
  const originalMessage = describeProblem(problem)
  const fieldLines = [...describeFieldErrors(problem, strings)]
    .filter(([field]) => !shownFields.has(field))
    .map(([field, message]) => `${getFieldLabel(fields, field)}: ${message}`)
  // If there are field errors, the message only repeats the first one.
  const hasFieldErrors = shownFields.size > 0 || fieldLines.length > 0
  const message = isTranslated ? vendor && problems.vendorError(vendor) : originalMessage
  const footer = isTranslated && originalMessage && (
    <details>
      <summary>{problems.originalMessage}</summary>
      <p lang="en">{originalMessage}</p>
    </details>
  )
  return (
    <Notice role="alert" title={titlesByStatus[status] ?? problems.title(type, title)} footer={footer}>
      {status === 0 ? failureDetail : !hasFieldErrors && message}
      <TextLines lines={fieldLines} />
      {requestId && <span className="line quiet">{texts.requestId(requestId)}</span>}
      {onRetry && canRetry(error) && <Button label={texts.retry} onClick={() => void onRetry()} />}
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
  /** The error of the last attempt, also while the query is being retried. */
  readonly failureReason?: unknown
  /** When `data` was fetched, in Unix milliseconds. */
  readonly dataUpdatedAt?: number
  /** How often the query has failed. */
  readonly errorUpdateCount?: number
  /** True while a request waits for the network to return. */
  readonly isPaused?: boolean
  /** True while `data` is the result of an earlier request. */
  readonly isPlaceholderData?: boolean
  readonly refetch: () => unknown
}

interface QueryResultProps<Data> {
  readonly query: Query<Data>
  /** Renders the data even while the index is behind. By default, it is withheld, because a partial total looks like a real one. */
  readonly showsIncomplete?: boolean
  readonly children: (data: Data) => ReactNode
}

const offlineError = new TypeError('The browser is offline')

/** Renders a query's data, a loading indicator, or an error. If a refetch fails, the stale data stays visible below the error. */
export const QueryResult = <Data,>({ query, showsIncomplete, children }: QueryResultProps<Data>) => {
  const { data, error, dataUpdatedAt, refetch } = query
  const { states: texts, completeness } = useUiStrings()
  const formatTime = useTimeFormat()
  const [lastSilence, setLastSilence] = useState<SilenceError>()
  const silence = error instanceof SilenceError ? error : undefined
  if (error && silence !== lastSilence) {
    setLastSilence(silence)
  }
  // A query without data drops its error when it polls again. After a silence, the notice would then be gone for most of the time.
  const isRetrying = data === undefined && Boolean(query.errorUpdateCount)
  if ((hasIndexLag(data) && !showsIncomplete) || isNotCaughtUp(query.failureReason)) {
    return <EmptyState title={isStoreUnavailable(query.failureReason ?? error) ? completeness.storeDown : completeness.waiting} />
  }
  if (query.isPaused && !navigator.onLine && (data === undefined || query.isPlaceholderData)) {
    return <ErrorNotice error={offlineError} />
  }
  return (
    <>
      <ErrorNotice error={error ?? (isRetrying && lastSilence)} onRetry={refetch} />
      {error !== null && dataUpdatedAt ? <p>{texts.staleData(formatTime(new Date(dataUpdatedAt).toISOString()))}</p> : null}
      {data === undefined ? error === null && <LoadingIndicator /> : children(data)}
    </>
  )
}

export const LoadingIndicator = () => (
  <p className="loading" aria-busy="true">
    <span className="visually-hidden">{useUiStrings().states.loading}</span>
    <i />
    <i />
    <i />
  </p>
)

interface CopyButtonProps {
  readonly text: string
  readonly label?: string
  /** Shows only the icon, for use next to an ID in a table. */
  readonly isCompact?: boolean
}

/** A button that copies text to the clipboard and briefly confirms it. */
export const CopyButton = ({ text, label, isCompact }: CopyButtonProps) => {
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
  const name = copied ? texts.copied : (label ?? texts.copy)
  return (
    <Button
      kind="plain"
      icon={copied ? Check : Copy}
      aria-label={isCompact ? name : undefined}
      label={!isCompact && <span aria-live="polite">{name}</span>}
      onClick={() => void copy()}
    />
  )
}

/** Shows an ID or a URL with a copy button. */
export const CopyableText = ({ text }: { readonly text: string }) => (
  <span className="copyable">
    <code>{text}</code>
    <CopyButton text={text} />
  </span>
)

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
      <EmptyState icon={Compass} title={texts.pageNotFoundDetail}>
        <Link to="/">{texts.goHome}</Link>
      </EmptyState>
    </Page>
  )
}
