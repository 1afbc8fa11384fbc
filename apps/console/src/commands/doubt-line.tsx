import { useUiStrings } from '../preferences/preferences.js'

interface DoubtLineProps {
  readonly doubtful: boolean | undefined
  readonly isDestroy: boolean
  readonly isRejected: boolean
}

/** Says that a confirmed command may have had no effect, or that a rejected one may have had one. Renders nothing if there is no such doubt. */
export const DoubtLine = ({ doubtful, isDestroy, isRejected }: DoubtLineProps) => {
  const texts = useUiStrings().operations
  return doubtful && <span className="line unsure small">{isRejected ? texts.doubtfulRejection : texts.doubtful(isDestroy)}</span>
}
