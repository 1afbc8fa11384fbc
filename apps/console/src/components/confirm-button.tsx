import { useState } from 'react'
import { useUiStrings } from '../preferences/preferences.js'
import { Button, Notice } from './page.js'

interface ConfirmButtonProps {
  readonly label: string
  /** Names what the action drops. */
  readonly warning: string
  readonly confirmLabel: string
  readonly onConfirm: () => void
}

/** A button for an action that cannot be undone. The first click only shows the warning. */
export const ConfirmButton = ({ label, warning, confirmLabel, onConfirm }: ConfirmButtonProps) => {
  const { cancel } = useUiStrings()
  const [isAsking, setAsking] = useState<boolean>()
  if (!isAsking) {
    // The warning had the focus, so the button takes it back.
    return <Button autoFocus={isAsking === false} label={label} onClick={() => setAsking(true)} />
  }
  const confirm = (): void => {
    setAsking(false)
    onConfirm()
  }
  return (
    <Notice role="alert" tone="warn" title={warning}>
      <span className="row">
        <Button kind="danger" label={confirmLabel} onClick={confirm} />
        <Button autoFocus label={cancel} onClick={() => setAsking(false)} />
      </span>
    </Notice>
  )
}
