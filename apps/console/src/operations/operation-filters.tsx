import { SelectFilter } from '../components/filters.js'
import { useUiStrings } from '../preferences/preferences.js'
import { capitalize } from '../texts/format.js'

/** Filters operations by their command, which has the name of its button on a room's page. */
export const KindFilter = () => {
  const texts = useUiStrings().operations
  return <SelectFilter name="kind" label={texts.command} options={texts.kinds} />
}

export const StatusFilter = () => {
  const { operations: texts, fields } = useUiStrings()
  const options = Object.fromEntries(Object.entries(texts.statuses).map(([status, label]) => [status, capitalize(label)]))
  return <SelectFilter name="status" label={fields.status} options={options} />
}
