import { useEffect, useState } from 'react'
import { flushSync } from 'react-dom'

/** Returns whether the page is being printed, so that a component can render the content that it leaves out on screen. */
export const useIsPrinting = (): boolean => {
  const [isPrinting, setPrinting] = useState(() => matchMedia('print').matches)
  useEffect(() => {
    const printMedia = matchMedia('print')
    const listening = new AbortController()
    const { signal } = listening
    // The browser captures the page as soon as the listener returns, so React must render synchronously.
    addEventListener('beforeprint', () => flushSync(() => setPrinting(true)), { signal })
    addEventListener('afterprint', () => setPrinting(false), { signal })
    printMedia.addEventListener('change', ({ matches }) => setPrinting(matches), { signal })
    return () => listening.abort()
  }, [])
  return isPrinting
}
