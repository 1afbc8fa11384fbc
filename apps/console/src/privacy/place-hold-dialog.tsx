import { useState } from 'react'
import { api, type Schemas } from '../api/client.js'
import { useRefetchAndClose } from '../api/refetch.js'
import { Checkbox, Dialog, DialogForm, ReasonAndSubmit, Select } from '../components/form.js'
import { IdField } from '../components/pickers.js'
import { usePageStrings } from '../preferences/preferences.js'
import { privacyTexts } from '../texts/privacy.js'

type Subject = Omit<Schemas['PlaceLegalHoldBody'], 'reason'>
const scopes = ['rooms', 'broadcasts'] as const

/** Shows how much a hold would cover before it is placed. */
export const PlaceHoldDialog = ({ onClose }: { readonly onClose: () => void }) => {
  const texts = usePageStrings(privacyTexts).legalHolds
  const [kind, setKind] = useState<'roomId' | 'account'>('roomId')
  const [scope, setScope] = useState<Subject['scope']>('rooms')
  const [id, setId] = useState('')
  const { mutate, error } = api.useMutation('post', '/v1/legal-holds', useRefetchAndClose('/v1/legal-holds', onClose))
  const toSubject = (value: string): Subject => (kind === 'roomId' ? { roomId: value } : { account: value, scope })
  return (
    <Dialog title={texts.place} onClose={onClose}>
      <DialogForm error={error} onSubmit={(read) => mutate({ body: { ...toSubject(read(kind).trim()), reason: read('reason') } })}>
        <label>
          {texts.covers}
          <Select
            options={texts.kinds}
            value={kind}
            onChange={({ target }) => {
              setKind(target.value as typeof kind)
              setId('')
            }}
          />
        </label>
        <p className="quiet small">{texts.details[kind]}</p>
        <IdField
          key={kind}
          suggest={kind === 'roomId' ? 'rooms' : 'accounts'}
          label={texts.kinds[kind]}
          name={kind}
          required
          onChoose={setId}
        />
        {kind === 'roomId' ? (
          <HoldSize subject={{ roomId: id }} />
        ) : (
          scopes.map((option) => (
            <Checkbox
              key={option}
              type="radio"
              name="scope"
              checked={scope === option}
              onChange={() => setScope(option)}
              label={
                <span>
                  {texts.scopes[option]}
                  <HoldSize subject={{ account: id, scope: option }} />
                </span>
              }
            />
          ))
        )}
        <ReasonAndSubmit label={texts.place} error={error} onCancel={onClose} />
      </DialogForm>
    </Dialog>
  )
}

const HoldSize = ({ subject }: { readonly subject: Subject }) => {
  const texts = usePageStrings(privacyTexts).legalHolds
  // The API requires a reason even for a dry run, but does not record it.
  const request = { params: { query: { dryRun: true } }, body: { ...subject, reason: '–' } }
  const { data } = api.useQuery('post', '/v1/legal-holds', request, {
    enabled: Boolean(subject.roomId ?? subject.account),
    refetchOnWindowFocus: false,
    gcTime: 0,
  })
  const isEmpty = data?.warning !== undefined && data.covers.rooms === 0
  // The blank keeps the line's height, so that the buttons do not move when the size arrives.
  const size = data && 'broadcasts' in data ? texts.size(data.broadcasts ?? 0, data.covers.rooms) : '\u00A0'
  return (
    <span aria-live="polite" className={isEmpty ? 'line unsure' : 'line quiet small'}>
      {isEmpty ? texts.checkId : size}
    </span>
  )
}
