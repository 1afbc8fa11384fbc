/** The rules for sending a change from a dialog or a form: once, and with nothing to select until it has a result. */
import { useIsMutating, useMutationState, useQueryClient, type MutationFilters } from '@tanstack/react-query'
import { createContext, useEffect, useRef, useState, type DOMAttributes, type SyntheticEvent } from 'react'

/** True while the surrounding dialog or form waits for the result of a change. Buttons are then disabled. */
export const SendingContext = createContext(false)

interface SendGuard {
  readonly isSending: boolean
  /** Spread these on the element that contains the buttons. */
  readonly handlers: Pick<DOMAttributes<HTMLElement>, 'onClickCapture' | 'onSubmitCapture'>
}

/** Follows the mutations that begin while the component is mounted. In a modal dialog, they are all its own. */
export const useSendGuard = (): SendGuard => {
  const queryClient = useQueryClient()
  const [filters] = useState((): MutationFilters => {
    const earlier = new Set(queryClient.getMutationCache().getAll())
    return { predicate: (mutation) => !earlier.has(mutation) }
  })
  const isSending = useIsMutating(filters) > 0
  // A button loses the focus when it is disabled, and a keyboard user would have to start again from the top.
  const lastFocused = useRef<HTMLElement>(null)
  useEffect(() => {
    // The focus falls to the body, or to the dialog if the user clicks the disabled button.
    if (!isSending && document.activeElement?.contains(lastFocused.current)) {
      lastFocused.current?.focus({ preventScroll: true })
    }
  }, [isSending])
  // This asks the cache, because a second event can arrive before React has disabled the buttons.
  const blockWhileSending = (event: SyntheticEvent, isRepeat = false): void => {
    if (isRepeat || queryClient.isMutating(filters) > 0) {
      event.preventDefault()
      event.stopPropagation()
    } else {
      lastFocused.current = document.activeElement as HTMLElement
    }
  }
  return {
    isSending,
    handlers: {
      onSubmitCapture: blockWhileSending,
      // After a quick response, the second click of a double click could land on another button, such as "Continue anyway".
      onClickCapture: (event) => (event.target as Element).closest('button') && blockWhileSending(event, event.detail > 1),
    },
  }
}

/** Returns a mutation's result until the user sends any other change, so that an old success never stands beside a new error. */
export const useLatestResult = <Result extends { readonly submittedAt: number }>(mutation: Result): Result | undefined => {
  const submissionTimes = useMutationState({ select: ({ state }) => state.submittedAt })
  return submissionTimes.some((time) => time > mutation.submittedAt) ? undefined : mutation
}
