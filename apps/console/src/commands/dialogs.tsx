import { useQuery } from '@tanstack/react-query'
import { useNavigate } from '@tanstack/react-router'
import { useState } from 'react'
import { updateOnlyFields } from '#room'
import { ledger, type Schemas } from '../api/client.js'
import { Field, MultilineField, Select } from '../components/form.js'
import { Notice, QueryResult } from '../components/page.js'
import { IdField } from '../components/pickers.js'
import { useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { buildChangeOwnerCommand, roomPath } from './command.js'
import { CommandDialog, type Retry } from './command-dialog.js'
import type { RoomState } from './conflicts.js'

interface DialogProps {
  readonly room: RoomState
  readonly retry?: Retry
  readonly onClose: () => void
}

/** @param props.newOwner The initial value of the "New owner" field. */
export const ChangeOwnerDialog = ({
  room,
  retry,
  newOwner = retry?.parameters.newOwner,
  onClose,
}: DialogProps & { readonly newOwner?: string | undefined }) => {
  const { commands: texts, fields, operations } = useUiStrings()
  const command = (read: (name: string) => string) => buildChangeOwnerCommand(room.roomId, read('newOwner'))
  return (
    <CommandDialog title={operations.kinds['change-owner']} rooms={[room]} retry={retry} onClose={onClose} command={command}>
      <IdField
        suggest="accounts"
        label={fields.newOwner}
        name="newOwner"
        defaultValue={newOwner}
        placeholder={texts.accountPlaceholder}
        required
      />
    </CommandDialog>
  )
}

const DestroyRoomDialog = ({ room, retry, onClose }: DialogProps) => {
  const command = () => ({ method: 'DELETE', path: roomPath(room.roomId) }) as const
  return (
    <CommandDialog
      title={useUiStrings().operations.kinds['destroy-room']}
      rooms={[room]}
      retry={retry}
      isDangerous
      onClose={onClose}
      command={command}
    >
      <ConfirmRoomIdField roomId={room.roomId} />
    </CommandDialog>
  )
}

/** Requires the user to type the room ID, because destroying a room cannot be undone. */
const ConfirmRoomIdField = ({ roomId }: { readonly roomId: string }) => {
  const texts = useUiStrings().commands
  const validate = (input: HTMLInputElement) => input.setCustomValidity(input.value.trim() === roomId ? '' : texts.typeToConfirm(roomId))
  return (
    <>
      <p>{texts.destroyDetail}</p>
      <Field label={texts.typeToConfirm(roomId)} name="confirm" required onInput={({ currentTarget }) => validate(currentTarget)} />
    </>
  )
}

/** Reads the values that a room's unconfirmed edits have asked for. */
const usePendingEdits = ({ pendingOperations = [] }: RoomState) => {
  const operationIds = pendingOperations.filter(({ kind }) => kind === 'update-room').map(({ operationId }) => operationId)
  return useQuery({
    queryKey: ['pending edits', operationIds],
    queryFn: async (): Promise<RoomInfo> => {
      const operations = await Promise.all(operationIds.map((operationId) => ledger.getOperation({ operationId })))
      const oldestFirst = operations.toSorted((a, b) => a.requestedAt.localeCompare(b.requestedAt))
      return Object.fromEntries(oldestFirst.flatMap(({ parameters }) => Object.entries(parameters)))
    },
    initialData: operationIds.length === 0 ? {} : undefined,
    staleTime: Infinity,
  })
}

const EditRoomDialog = ({ room, retry, onClose }: DialogProps) => {
  const { commands: texts, operations, fields } = useUiStrings()
  // Remember the initial values, so that only the fields that the user edited are sent.
  const [initialRoom] = useState(room)
  // The vendor probably has these values already, so returning to the recorded value is an edit too.
  const pendingEdits = usePendingEdits(initialRoom)
  const info = { ...initialRoom.info, ...pendingEdits.data }
  const pendingLabels = Object.keys(pendingEdits.data ?? {}).map((field) => getFieldLabel(fields, field))
  const command = (_: unknown, form: FormData) => {
    const body = readChangedFields(form, info)
    return Object.keys(body).length > 0 ? ({ method: 'PATCH', path: roomPath(room.roomId), body } as const) : undefined
  }
  return (
    <CommandDialog title={operations.kinds['update-room']} rooms={[room]} retry={retry} onClose={onClose} command={command}>
      {pendingLabels.length > 0 && <Notice title={texts.showsPendingValues(pendingLabels)} />}
      <QueryResult query={pendingEdits}>{() => <InfoFields info={{ ...info, ...retry?.parameters }} />}</QueryResult>
    </CommandDialog>
  )
}

/** The dialog of each command for an existing room. */
export const roomDialogs = { 'change-owner': ChangeOwnerDialog, 'update-room': EditRoomDialog, 'destroy-room': DestroyRoomDialog }

/** Creates a room, then navigates to the room's page, which shows the command's progress. */
export const CreateRoomDialog = ({ onClose }: Pick<DialogProps, 'onClose'>) => {
  const { commands: texts, fields, fieldErrors, operations, more } = useUiStrings()
  const navigate = useNavigate()
  return (
    <CommandDialog
      title={operations.kinds['create-room']}
      onClose={onClose}
      onSent={({ operations: [operation] }) => void navigate({ to: '/rooms/$roomId', params: { roomId: operation!.roomId } })}
      command={(read, form) => {
        const required = { roomId: read('roomId'), seatTemplate: read('seatTemplate') }
        const body: Schemas['CreateRoomBody'] = {
          ...required,
          ...(read('owner') && { owner: read('owner') }),
          ...readChangedFields(form, {}),
        }
        return { method: 'POST', path: '/v1/rooms', body }
      }}
    >
      <Field label={fields.roomId} name="roomId" required pattern={String.raw`(?!\s*\.\.?\s*$).*`} title={fieldErrors.onlyDots} />
      <Field label={fields.seatTemplate} name="seatTemplate" required defaultValue="VideoDynamicGrid9Seats" />
      <IdField suggest="accounts" label={texts.initialOwner} name="owner" />
      <details>
        <summary>{more}</summary>
        <div className="stack">
          <InfoFields info={{}} omittedFields={updateOnlyFields} />
        </div>
      </details>
    </CommandDialog>
  )
}

type RoomInfo = Schemas['KnownInfo']

type EditableField = Exclude<keyof Schemas['UpdateRoomBody'], 'reason'>
type ControlKind = 'text' | 'lines' | 'number' | 'numbers' | 'boolean' | 'seatMode'

/** In the order of the form. */
const controlKinds: Readonly<Record<EditableField, ControlKind>> = {
  roomName: 'text',
  notice: 'lines',
  maxMemberCount: 'number',
  activityStatus: 'number',
  category: 'numbers',
  coverUrl: 'text',
  isPublicVisible: 'boolean',
  isMessageDisabled: 'boolean',
  takeSeatMode: 'seatMode',
}
const infoFields = Object.entries(controlKinds) as readonly (readonly [EditableField, ControlKind])[]

const asText = (value: unknown): string => (value === null || value === undefined ? '' : String(value))

/** Accepts full-width digits. Any other text is sent unchanged, so that the service names the field in its error. */
const parseInteger = (text: string): number | string => {
  const digits = text.normalize('NFKC').trim()
  return /^[+-]?\d+$/.test(digits) ? Number(digits) : text
}

const parseField = (kind: ControlKind, text: string): unknown => {
  if (kind === 'number') {
    return parseInteger(text)
  }
  if (kind === 'boolean') {
    return text === 'true'
  }
  return kind === 'numbers' ? (text.match(/[^\s,;，；、]+/g) ?? []).map(parseInteger) : text
}

/** Returns what a control shows for a value that nobody has edited: an input drops line breaks, and a text area normalizes them. */
const toControlText = (kind: ControlKind, text: string): string => text.replaceAll(/\r\n?|\n/g, kind === 'lines' ? '\n' : '')

/** Returns the form fields whose values differ from the room's. A cleared number field counts as unchanged. */
const readChangedFields = (form: FormData, info: RoomInfo): Schemas['UpdateRoomBody'] =>
  Object.fromEntries(
    infoFields.flatMap(([name, kind]) => {
      const before = toControlText(kind, asText(info[name]))
      const text = toControlText(kind, String(form.get(name) ?? before))
      const canBeEmpty = kind === 'text' || kind === 'lines' || kind === 'numbers'
      const isChanged = text !== before && (text !== '' || canBeEmpty)
      return isChanged ? [[name, parseField(kind, text)]] : []
    }),
  )

/** Renders an input for each editable room property. */
const InfoFields = ({ info, omittedFields = [] }: { readonly info: RoomInfo; readonly omittedFields?: readonly EditableField[] }) => {
  const texts = useUiStrings()
  return infoFields
    .filter(([name]) => !omittedFields.includes(name))
    .map(([name, kind]) => {
      const [label, value] = [texts.fields[name], asText(info[name])]
      if (kind === 'lines') {
        return <MultilineField key={name} label={label} name={name} defaultValue={value} />
      }
      if (kind !== 'boolean' && kind !== 'seatMode') {
        const placeholder = name === 'category' ? texts.commands.categoryPlaceholder : undefined
        // A phone's numeric keypad has no minus sign or comma, which the other number fields need.
        const inputMode = name === 'maxMemberCount' ? 'numeric' : 'text'
        return <Field key={name} label={label} name={name} inputMode={inputMode} placeholder={placeholder} defaultValue={value} />
      }
      const choices: Readonly<Record<string, string>> = kind === 'boolean' ? { true: texts.yes, false: texts.no } : texts.seatModes
      // The vendor can report a value that no command can set. Without its own option, the first choice would look like an edit.
      const options = value === '' || value in choices ? choices : { [value]: value, ...choices }
      return (
        <label key={name}>
          {label}
          <Select name={name} defaultValue={value} options={options} emptyLabel={value === '' ? '–' : undefined} />
        </label>
      )
    })
}
