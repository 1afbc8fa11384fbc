import { useQueryClient } from '@tanstack/react-query'
import { api } from '../api/client.js'
import { useCoverageGaps, type CoverageGap } from '../api/coverage.js'
import { Dialog, DialogForm, ReasonAndSubmit } from '../components/form.js'
import { GapFindings } from '../coverage/gap-steps.js'
import { useTimeFormat, useUiStrings } from '../preferences/preferences.js'

interface ResolveDialogProps {
  /** The gaps must have ended, and be ordered by their start. */
  readonly gaps: readonly CoverageGap[]
  readonly onClose: () => void
}

/** Returns the period from the first start to the last end. The gaps must have ended, and be ordered by their start. */
export const findSpanOfGaps = (gaps: readonly CoverageGap[]): { readonly from: string; readonly to: string } => {
  const ends = gaps.map((gap) => gap.to!).toSorted()
  return { from: gaps[0]!.from, to: ends.at(-1)! }
}

/** Lets an administrator state that the record is complete in the period that the gaps span. */
export const ResolveDialog = ({ gaps, onClose }: ResolveDialogProps) => {
  const texts = useUiStrings().coverage
  const formatTime = useTimeFormat()
  const queryClient = useQueryClient()
  const onSuccess = async () => {
    await queryClient.invalidateQueries()
    onClose()
  }
  const resolution = api.useMutation('post', '/v1/coverage/resolutions', { onSuccess })
  const { from, to } = findSpanOfGaps(gaps)
  // The page's own list lacks the gaps outside its period, which a long gap can contain.
  const { query, gaps: overlappingGaps } = useCoverageGaps({ from, to })
  const isChosen = (gap: CoverageGap): boolean => gaps.some((chosen) => chosen.from === gap.from && chosen.cause === gap.cause)
  const otherGaps = overlappingGaps.filter(
    (gap) => !gap.resolution && gap.to !== null && from <= gap.from && gap.to <= to && !isChosen(gap),
  )
  return (
    <Dialog title={texts.resolveTitle} onClose={onClose}>
      <p>{texts.resolveDetail(formatTime(from), formatTime(to))}</p>
      {otherGaps.length > 0 && (
        <>
          <p>{texts.alsoResolves}</p>
          <ul>
            {otherGaps.map((gap) => (
              <li key={`${gap.from} ${gap.cause}`}>
                {formatTime(gap.from)} – {formatTime(gap.to!)} {texts.causes[gap.cause]}
              </li>
            ))}
          </ul>
        </>
      )}
      <GapFindings from={from} to={to} />
      <p>{texts.steps.decideDetail}</p>
      <DialogForm error={resolution.error} onSubmit={(read) => resolution.mutate({ body: { from, to, reason: read('reason') } })}>
        <ReasonAndSubmit
          label={texts.resolve}
          maxCharacters={500}
          error={resolution.error ?? query.error}
          disabled={query.isPending || query.hasNextPage}
          onCancel={onClose}
        />
      </DialogForm>
    </Dialog>
  )
}
