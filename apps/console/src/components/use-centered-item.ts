import { useEffect, useRef, type RefObject } from 'react'

/** Keeps the item that matches the selector in the middle of a list that scrolls sideways on a narrow screen. Returns the list's ref. */
export const useCenteredItem = (selector: string): RefObject<HTMLUListElement | null> => {
  const ref = useRef<HTMLUListElement>(null)
  useEffect(() => {
    const list = ref.current!
    const item = list.querySelector<HTMLElement>(selector)
    if (!item) {
      return undefined
    }
    const observer = new ResizeObserver(() => {
      list.scrollLeft = item.offsetLeft - (list.clientWidth - item.offsetWidth) / 2
    })
    observer.observe(list)
    return () => observer.disconnect()
  }, [selector])
  return ref
}
