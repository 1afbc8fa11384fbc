import { X } from 'lucide-react'
import { use, useId, useLayoutEffect, useRef, useState, type AriaAttributes, type ComponentProps, type ReactNode } from 'react'
import { createPortal } from 'react-dom'
import { toProblem } from '../api/client.js'
import { useUiStrings } from '../preferences/preferences.js'
import { countCharacters } from './count-characters.js'
import {
  describeFieldErrors,
  describeInvalidInput,
  describeVendorFieldErrors,
  FieldErrorsContext,
  isBlank,
  type FieldErrors,
} from './field-errors.js'
import { Button, ErrorNotice } from './page.js'
import { SendingContext, useSendGuard } from './sending.js'

/** Returns the trimmed value of a form field. */
export type FieldReader = (name: string) => string

export const createFieldReader =
  (form: FormData): FieldReader =>
  (name) =>
    String(form.get(name) ?? '').trim()

interface FormProps extends Omit<ComponentProps<'form'>, 'onSubmit'> {
  readonly onSubmit?: (read: FieldReader, form: HTMLFormElement) => unknown
}

/** A form that is handled in JavaScript instead of by page navigation. Omit `onSubmit` if the fields apply their changes immediately. */
export const Form = ({ onSubmit, ...props }: FormProps) => (
  <form
    {...props}
    onSubmit={(event) => {
      event.preventDefault()
      onSubmit?.(createFieldReader(new FormData(event.currentTarget)), event.currentTarget)
    }}
  />
)

interface DialogFormProps extends Omit<FormProps, 'ref'> {
  /** The error of the last submission. Also render it with `ErrorNotice`, which shows the part that belongs to no field. */
  readonly error: unknown
}

/** Scrolls to the first input that has an error, or else to the form's error notice. On a phone, either may be off the screen. */
const revealError = (form: HTMLFormElement, [input]: readonly HTMLElement[]): void => {
  input?.closest('details')?.setAttribute('open', '')
  input?.focus()
  const target = input ?? form.querySelector('[role=alert]')
  target?.scrollIntoView({ block: 'center' })
}

/** A form that shows errors below their fields, whether the browser, the service, or the vendor found them. */
export const DialogForm = ({ error, onSubmit, ...props }: DialogFormProps) => {
  const texts = useUiStrings()
  const form = useRef<HTMLFormElement>(null)
  const { isSending, handlers } = useSendGuard()
  const [fieldErrors, setFieldErrors] = useState<FieldErrors>(new Map())
  useLayoutEffect(() => {
    const problem = toProblem(error)
    const messages = new Map([...describeFieldErrors(problem, texts), ...describeVendorFieldErrors(problem, texts)])
    const inputs = [...form.current!.querySelectorAll<HTMLInputElement>('input, textarea')].filter(({ name }) => messages.has(name))
    setFieldErrors(new Map(inputs.map(({ name }) => [name, messages.get(name)!])))
    revealError(form.current!, inputs)
  }, [error, texts])
  const submit = (read: FieldReader, element: HTMLFormElement) => {
    const inputs = [...element.querySelectorAll<HTMLInputElement>('input, textarea')].filter(
      (input) => input.matches(':invalid') || isBlank(input),
    )
    if (inputs.length === 0) {
      return onSubmit?.(read, element)
    }
    setFieldErrors(new Map([...fieldErrors, ...inputs.map((input) => [input.name, describeInvalidInput(input, texts)] as const)]))
    revealError(element, inputs)
  }
  const clearError = ({ name }: HTMLInputElement) => {
    if (fieldErrors.get(name)) {
      setFieldErrors(new Map(fieldErrors).set(name, ''))
    }
  }
  return (
    <FieldErrorsContext value={fieldErrors}>
      <SendingContext value={isSending}>
        <Form
          {...props}
          {...handlers}
          ref={form}
          noValidate
          onSubmit={submit}
          onInput={({ target }) => clearError(target as HTMLInputElement)}
        />
      </SendingContext>
    </FieldErrorsContext>
  )
}

/** There is no `maxLength`, because a browser enforces it by silently cutting pasted text. */
interface LabeledInputProps extends Omit<ComponentProps<'input'>, 'maxLength'> {
  readonly label: ReactNode
}

interface FieldProps extends LabeledInputProps {
  /** A longer text is not submitted. Omit it for a limit in bytes, which the service reports. */
  readonly maxCharacters?: number | undefined
}

interface LabeledControlProps {
  readonly label: ReactNode
  readonly name: string | undefined
  readonly renderControl: (errorAttributes: AriaAttributes) => ReactNode
}

/** Shows a control with its label and its validation error. */
const LabeledControl = ({ label, name = '', renderControl }: LabeledControlProps) => {
  const error = use(FieldErrorsContext).get(name)
  const errorId = useId()
  return (
    <>
      <label>
        {label}
        {renderControl(error ? { 'aria-invalid': true, 'aria-describedby': errorId } : {})}
      </label>
      {error && (
        <p id={errorId} className="input-error bad" aria-live="polite">
          {error}
        </p>
      )}
    </>
  )
}

export const Field = ({ label, maxCharacters, onInput, ...input }: FieldProps) => {
  const texts = useUiStrings().fieldErrors
  const handleInput: FieldProps['onInput'] = (event) => {
    if (maxCharacters !== undefined) {
      const isTooLong = countCharacters(event.currentTarget.value.trim()) > maxCharacters
      event.currentTarget.setCustomValidity(isTooLong ? texts.maxCharacters(maxCharacters) : '')
    }
    onInput?.(event)
  }
  return (
    <LabeledControl
      label={label}
      name={input.name}
      renderControl={(aria) => <input autoComplete="off" {...input} {...aria} onInput={handleInput} />}
    />
  )
}

export const MultilineField = ({ label, ...textarea }: Omit<ComponentProps<'textarea'>, 'maxLength'> & { readonly label: string }) => (
  <LabeledControl
    label={label}
    name={textarea.name}
    renderControl={(aria) => <textarea rows={3} aria-label={label} {...textarea} {...aria} />}
  />
)

/** A checkbox followed by its label. */
export const Checkbox = ({ label, ...input }: LabeledInputProps) => (
  <label className="check">
    <input type="checkbox" {...input} /> {label}
  </label>
)

interface SelectProps extends ComponentProps<'select'> {
  /** Maps each option's value to its label. */
  readonly options: Readonly<Record<string, string>>
  /** The label of the empty option. If omitted, there is no empty option. */
  readonly emptyLabel?: string | undefined
}

export const Select = ({ options, emptyLabel, ...select }: SelectProps) => (
  <select {...select}>
    {emptyLabel !== undefined && <option value="">{emptyLabel}</option>}
    {Object.entries(options).map(([value, text]) => (
      <option key={value} value={value}>
        {text}
      </option>
    ))}
  </select>
)

interface DialogProps {
  readonly title: string
  readonly onClose: () => void
  readonly children: ReactNode
}

/**
 * A native modal dialog, which traps the focus, closes on Escape, and restores the focus afterward. It stays open while mounted.
 * The first field receives the focus, or the close button if there is no field. The dialog renders in a portal, so it can be
 * opened from anywhere, including a live region. It cannot be closed while it sends a change, because that would not stop the change.
 */
export const Dialog = ({ title, onClose, children }: DialogProps) => {
  const { close, states } = useUiStrings()
  const { isSending, handlers } = useSendGuard()
  const dialog = useRef<HTMLDialogElement>(null)
  const id = useId()
  // Use a layout effect. A regular effect cleans up after the dialog leaves the DOM, which is too late to restore the focus.
  useLayoutEffect(() => {
    const element = dialog.current
    element?.showModal()
    element?.querySelector('input')?.focus()
    return () => element?.close()
  }, [])
  return createPortal(
    <dialog
      ref={dialog}
      aria-labelledby={id}
      closedby={isSending ? 'none' : 'closerequest'}
      onCancel={(event) => (isSending && event.cancelable ? event.preventDefault() : onClose())}
      {...handlers}
    >
      <SendingContext value={isSending}>
        <header>
          <h2 id={id}>{title}</h2>
          {isSending && <progress aria-label={states.sending} />}
          <Button kind="plain" icon={X} aria-label={close} onClick={onClose} />
        </header>
        {children}
      </SendingContext>
    </dialog>,
    document.body,
  )
}

interface SubmitButtonProps extends ComponentProps<'button'> {
  /** The name of the action that the button performs. */
  readonly label: string
  readonly isDangerous?: boolean | undefined
}

/** A dialog's submit button, labeled with the name of the action. */
export const SubmitButton = ({ label, isDangerous, disabled, ...props }: SubmitButtonProps) => (
  <button type="submit" autoFocus className={isDangerous ? 'danger' : ''} disabled={use(SendingContext) || disabled} {...props}>
    {label}
  </button>
)

interface ReasonAndSubmitProps extends Pick<SubmitButtonProps, 'label' | 'isDangerous' | 'disabled'>, Pick<FieldProps, 'maxCharacters'> {
  readonly error: unknown
  readonly onCancel: () => void
}

/** The end of a dialog's form for an action that is recorded with a reason: the field `reason`, any error, and the buttons. */
export const ReasonAndSubmit = ({ error, onCancel, maxCharacters, ...submit }: ReasonAndSubmitProps) => {
  const { fields, cancel } = useUiStrings()
  return (
    <>
      <Field label={fields.reason} name="reason" required maxCharacters={maxCharacters} />
      <ErrorNotice error={error} />
      <div className="row">
        <SubmitButton {...submit} />
        <Button label={cancel} onClick={onCancel} />
      </div>
    </>
  )
}
