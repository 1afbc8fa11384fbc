import type { Schemas } from '../api/client.js'
import { FieldValue } from '../components/inline.js'
import { useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'

/** Lists the parameters of an operation. */
export const OperationParameters = ({ operation: { parameters } }: { readonly operation: Pick<Schemas['Operation'], 'parameters'> }) => {
  const { fields } = useUiStrings()
  return (
    <span className="changes">
      {Object.entries(parameters).map(([name, value]) => (
        <span key={name} className="quiet small">
          {getFieldLabel(fields, name)}: <FieldValue field={name} value={value} />
        </span>
      ))}
    </span>
  )
}
