import type { Seat } from '#room'
import { DescriptionItem, FieldValue } from '../components/inline.js'
import { Section } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'

type Fields = Readonly<Record<string, unknown>>

interface ShownValue {
  readonly label: string
  readonly field?: string
  readonly value: unknown
}

/** The page shows these fields elsewhere, or they are bookkeeping that only the raw event needs. */
const omittedFields = new Set(['roomId', 'operationId', 'requestedBy', 'reason', 'change', 'route', 'cursors', 'response'])

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null && !Array.isArray(value)

/** Lists an event's values. It needs no list of types or fields, so a new one appears too, under its API name until it has a label. */
export const EventValues = ({ data }: { readonly data: Fields }) => {
  const { eventValues: texts, fields } = useUiStrings()
  const getLabel = (field: string): string => getFieldLabel({ ...fields, ...texts.labels }, field)

  const listValues = ([field, value]: readonly [string, unknown]): readonly ShownValue[] => {
    if ((field === 'entries' || field === 'query') && isObject(value)) {
      const describeKey = field === 'entries' ? texts.entry : texts.parameter
      return Object.entries(value).map(([key, text]) => ({ label: describeKey(key), value: text }))
    }
    if (field === 'seats' && Array.isArray(value)) {
      return value.map(({ index, account }: Seat) => ({ label: texts.seat(index), value: account ?? texts.freeSeat }))
    }
    if (isObject(value)) {
      return Object.entries(value).flatMap(listValues)
    }
    // Only here does null mean that the vendor sent nothing, and not that an erasure removed it.
    if (field === 'cause' && value === null) {
      return []
    }
    const label = getLabel(field === 'admins' ? String(data['change']) : field)
    return [{ label, field, value: Array.isArray(value) && value.some(isObject) ? JSON.stringify(value) : value }]
  }

  const values = Object.entries(data)
    .filter(([field]) => !omittedFields.has(field))
    .flatMap(listValues)
  if (values.length === 0) {
    return null
  }
  return (
    <Section title={texts.title}>
      <dl className="properties">
        {values.map(({ label, field, value }, index) => (
          <DescriptionItem
            key={index}
            name={label}
            value={
              <bdi>
                <FieldValue field={field} value={value} />
              </bdi>
            }
          />
        ))}
      </dl>
    </Section>
  )
}
