import { Link } from '@tanstack/react-router'
import { FileArchive } from 'lucide-react'
import { useUiStrings } from '../preferences/preferences.js'
import { useFilters, type SearchParams } from './filters.js'

/** What a page has selected, apart from its period. The evidence follows each field, or its page says that it cannot. */
export interface EvidenceSelection {
  readonly roomId?: string | undefined
  readonly account?: string | undefined
  readonly life?: string | undefined
  readonly content?: 'all' | 'owner-changes' | undefined
  readonly by?: string | undefined
  readonly initiator?: string | undefined
}

/** Returns the query parameters that select a period. */
export const pickPeriodParams = ({ period, date, from, to }: SearchParams): SearchParams => ({ period, date, from, to })

/** Opens the evidence page with the current page's selection and period. */
export const EvidencePageLink = ({ selection, label }: { readonly selection: EvidenceSelection; readonly label?: string | undefined }) => {
  const { openEvidence } = useUiStrings()
  const [search] = useFilters()
  return (
    <Link className="button plain" to="/audit/evidence" search={{ ...selection, ...pickPeriodParams(search) }}>
      <FileArchive />
      {label ?? openEvidence}
    </Link>
  )
}
