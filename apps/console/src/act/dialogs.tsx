import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import type { Schemas } from '../api/client.js'
import { Field, Select } from '../parts/form.js'
import { IdField } from '../parts/pickers.js'
import { useTexts } from '../preferences/preferences.js'
import { changeOwner, pathOf } from './command.js'
import { CommandDialog } from './command-dialog.js'

interface DialogProps {
  readonly room: Schemas['Room']
  readonly onClose: () => void
}

/** @param props.newOwner what the form begins with */
export const ChangeOwner = ({ room, newOwner, onClose }: DialogProps & { readonly newOwner?: string | undefined }) => {
  const { act: texts, fields, operations } = useTexts()
  const command = (read: (name: string) => string) => changeOwner(room.roomId, read('newOwner'))
  return (
    <CommandDialog title={operations.kinds['change-owner']} room={room} onClose={onClose} command={command}>
      <p className="quiet">{texts.ownerNow(room.owner ?? '–')}</p>
      <IdField of="accounts" label={fields.newOwner} name="newOwner" value={newOwner} required />
    </CommandDialog>
  )
}

export const DestroyRoom = ({ room, onClose }: DialogProps) => {
  const command = () => ({ method: 'DELETE', path: pathOf(room.roomId) }) as const
  return (
    <CommandDialog title={useTexts().operations.kinds['destroy-room']} room={room} isDangerous onClose={onClose} command={command}>
      <TypedId roomId={room.roomId} />
    </CommandDialog>
  )
}

/** The id must be typed: there is no way back. */
export const TypedId = ({ roomId }: { readonly roomId: string }) => {
  const texts = useTexts().act
  const check = (input: HTMLInputElement) => input.setCustomValidity(input.value.trim() === roomId ? '' : texts.typeId(roomId))
  return (
    <>
      <p>{texts.destroyDetail}</p>
      <Field label={texts.typeId(roomId)} name="confirm" required onInput={({ currentTarget }) => check(currentTarget)} />
    </>
  )
}

export const EditRoom = ({ room, onClose }: DialogProps) => {
  // What the form began with: only what the viewer changed in it is sent.
  const [{ info }] = useState(room)
  const command = (_: unknown, form: FormData) => {
    const body = changedInfo(form, info)
    return Object.keys(body).length > 0 ? ({ method: 'PATCH', path: pathOf(room.roomId), body } as const) : undefined
  }
  return (
    <CommandDialog title={useTexts().operations.kinds['update-room']} room={room} onClose={onClose} command={command}>
      <InfoFields info={info} />
    </CommandDialog>
  )
}

/** Opens a room, and its screen, where the progress is shown. */
export const CreateRoom = ({ onClose }: Pick<DialogProps, 'onClose'>) => {
  const { act: texts, fields, operations, more } = useTexts()
  const go = useNavigate()
  return (
    <CommandDialog
      title={operations.kinds['create-room']}
      onClose={onClose}
      onSent={([operation]) => void go({ to: '/rooms/$roomId', params: { roomId: operation!.roomId } })}
      command={(read, form) => {
        const required = { roomId: read('roomId'), seatTemplate: read('seatTemplate') }
        const body: Schemas['CreateRoomBody'] = { ...required, ...(read('owner') && { owner: read('owner') }), ...changedInfo(form, {}) }
        return { method: 'POST', path: '/v1/rooms', body }
      }}
    >
      <Field label={fields.roomId} name="roomId" required />
      <Field label={fields.seatTemplate} name="seatTemplate" required defaultValue="VideoDynamicGrid9Seats" />
      <IdField of="accounts" label={texts.owner} name="owner" />
      <details>
        <summary>{more}</summary>
        <div className="stack">
          <InfoFields info={{}} without="notice" />
        </div>
      </details>
    </CommandDialog>
  )
}

type Info = Schemas['KnownInfo']

const fields = [
  ['roomName', 'text'],
  ['notice', 'text'],
  ['maxMemberCount', 'number'],
  ['activityStatus', 'number'],
  ['category', 'numbers'],
  ['coverUrl', 'text'],
  ['isPublicVisible', 'boolean'],
  ['isMessageDisabled', 'boolean'],
  ['takeSeatMode', ['FreeToTake', 'ApplyToTake']],
] as const

const asText = (value: unknown): string => (value === null || value === undefined ? '' : String(value))

const parse = (kind: (typeof fields)[number][1], text: string): unknown => {
  if (kind === 'number') {
    return Number(text)
  }
  if (kind === 'boolean') {
    return text === 'true'
  }
  return kind === 'numbers' ? (text.match(/[^\s,]+/g) ?? []).map(Number) : text
}

/** @returns the fields that the form has with another value than the room. An emptied number is none, and asks for nothing. */
const changedInfo = (form: FormData, info: Info): Schemas['UpdateRoomBody'] =>
  Object.fromEntries(
    fields.flatMap(([name, kind]) => {
      const [text, before] = [String(form.get(name) ?? asText(info[name])), asText(info[name])]
      return text !== before && (text !== '' || kind === 'text' || kind === 'numbers') ? [[name, parse(kind, text)]] : []
    }),
  )

/** Inputs for what a room looks like. */
const InfoFields = ({ info, without }: { readonly info: Info; readonly without?: string }) => {
  const texts = useTexts()
  return fields
    .filter(([name]) => name !== without)
    .map(([name, kind]) => {
      const [label, value] = [texts.fields[name], asText(info[name])]
      if (kind !== 'boolean' && typeof kind === 'string') {
        return <Field key={name} label={label} name={name} type={kind === 'number' ? 'number' : 'text'} defaultValue={value} />
      }
      const options = kind === 'boolean' ? { true: texts.yes, false: texts.no } : Object.fromEntries(kind.map((one) => [one, one]))
      return (
        <label key={name}>
          {label}
          <Select name={name} defaultValue={value} options={options} none={value === '' ? '–' : undefined} />
        </label>
      )
    })
}
