import { X } from 'lucide-react'
import { useId, useLayoutEffect, useRef, type ComponentProps, type ReactNode } from 'react'
import { createPortal } from 'react-dom'
import { useUiStrings } from '../preferences/preferences.js'
import { Button, ErrorNotice } from './page.js'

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

interface FieldProps extends ComponentProps<'input'> {
  readonly label: ReactNode
}

export const Field = ({ label, ...input }: FieldProps) => (
  <label>
    {label}
    <input autoComplete="off" {...input} />
  </label>
)

/** A checkbox followed by its label. */
export const Checkbox = ({ label, ...input }: FieldProps) => (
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
 * opened from anywhere, including a live region.
 */
export const Dialog = ({ title, onClose, children }: DialogProps) => {
  const { close } = useUiStrings()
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
    <dialog ref={dialog} aria-labelledby={id} onCancel={onClose}>
      <header>
        <h2 id={id}>{title}</h2>
        <Button kind="plain" icon={X} aria-label={close} onClick={onClose} />
      </header>
      {children}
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
export const SubmitButton = ({ label, isDangerous, ...props }: SubmitButtonProps) => (
  <button type="submit" autoFocus className={isDangerous ? 'danger' : ''} {...props}>
    {label}
  </button>
)

interface ReasonAndSubmitProps extends Pick<SubmitButtonProps, 'label' | 'isDangerous'> {
  readonly error: unknown
  readonly isPending: boolean
  readonly onCancel: () => void
}

/** The end of a dialog's form for an action that is recorded with a reason: the field `reason`, any error, and the buttons. */
export const ReasonAndSubmit = ({ error, isPending, onCancel, ...submit }: ReasonAndSubmitProps) => {
  const { fields, cancel } = useUiStrings()
  return (
    <>
      <Field label={fields.reason} name="reason" required maxLength={500} />
      <ErrorNotice error={error} />
      <div className="row">
        <SubmitButton {...submit} disabled={isPending} />
        <Button label={cancel} onClick={onCancel} />
      </div>
    </>
  )
}
