import { useId, type KeyboardEvent, type ReactNode } from 'react'
import { useFilters } from './filters.js'

interface Tab {
  readonly value: string
  readonly label: string
  readonly content: ReactNode
}

interface TabsProps {
  /** The accessible name of the tab list. */
  readonly label: string
  /** The query parameter that holds the selected tab. The first tab is the default. */
  readonly name: string
  /** A tab that is `false` is left out. */
  readonly tabs: readonly (Tab | false)[]
}

/** Shows one of several views. Only the selected view is mounted, so the others send no requests. */
export const Tabs = ({ label, name, tabs: allTabs }: TabsProps) => {
  const id = useId()
  const [search, setFilters] = useFilters()
  const tabs = allTabs.filter((tab) => tab !== false)
  const selectedTab = tabs.find(({ value }) => value === search[name]) ?? tabs[0]!
  const select = (tab: Tab) => {
    setFilters({ ...search, [name]: tab === tabs[0] ? undefined : tab.value })
    document.getElementById(id + tab.value)?.focus()
  }
  const handleKey = (event: KeyboardEvent, index: number) => {
    const target = { ArrowLeft: index - 1, ArrowRight: (index + 1) % tabs.length, Home: 0, End: -1 }[event.key]
    if (target !== undefined) {
      event.preventDefault()
      select(tabs.at(target)!)
    }
  }
  return (
    <div className="tabbed">
      <div role="tablist" className="tabs" aria-label={label}>
        {tabs.map((tab, index) => (
          <button
            key={tab.value}
            id={id + tab.value}
            type="button"
            role="tab"
            aria-selected={tab === selectedTab}
            aria-controls={id}
            tabIndex={tab === selectedTab ? 0 : -1}
            onClick={() => select(tab)}
            onKeyDown={(event) => handleKey(event, index)}
          >
            {tab.label}
          </button>
        ))}
      </div>
      <div key={selectedTab.value} id={id} role="tabpanel" className="stack" aria-labelledby={id + selectedTab.value}>
        {selectedTab.content}
      </div>
    </div>
  )
}
