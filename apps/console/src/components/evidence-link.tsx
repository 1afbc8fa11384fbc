import { Link } from '@tanstack/react-router'
import { FileArchive } from 'lucide-react'
import type { SearchParams } from './filters.js'
import { useUiStrings } from '../preferences/preferences.js'

/** Opens the evidence page with a room or a period already selected. */
export const EvidencePageLink = ({ search }: { readonly search: SearchParams }) => (
  <Link className="button plain" to="/audit/evidence" search={search}>
    <FileArchive />
    {useUiStrings().openEvidence}
  </Link>
)
