import { useUiStrings } from '../preferences/preferences.js'

interface DoubtLineProps {
  readonly doubtful: boolean | undefined
  readonly isDestroy: boolean
}

/** Says that a confirmed command may have had no effect. Renders nothing if there is no such doubt. */
export const DoubtLine = ({ doubtful, isDestroy }: DoubtLineProps) => {
  const texts = useUiStrings().operations
  return doubtful && <span className="line unsure small">{texts.doubtful(isDestroy)}</span>
}
