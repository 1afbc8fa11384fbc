import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { sha256 } from '#audit/crypto'
import { addressOf, api, type Problem, type Schemas } from '../api/client.js'
import type { Scope } from '../api/session.js'
import { Check, Field, Form } from '../parts/form.js'
import { Code, Copy, Failure, Loaded, Notice, Page, Section } from '../parts/page.js'
import { Badge, Secret } from '../parts/small.js'
import { Table, type Column } from '../parts/table.js'
import { Time, useTexts } from '../preferences/preferences.js'

/** Who may do what with the API. Keys stand in a file of the service: this page shows them, and writes the line for a new one. */
export const Keys = () => {
  const { frame, keys: texts } = useTexts()
  const columns: readonly Column<Schemas['KnownKey']>[] = [
    { title: texts.id, cell: ({ id }) => <strong>{id}</strong> },
    {
      title: texts.scopes,
      cell: ({ scopes, mayActFor }) => (
        <span className="row">
          {scopes.map((scope) => (
            <Badge key={scope}>{scope}</Badge>
          ))}
          {mayActFor && <Badge tone="busy">{texts.mayActFor}</Badge>}
        </span>
      ),
    },
    { title: texts.lastUsed, cell: ({ lastUsedAt }) => <Time at={lastUsedAt} /> },
  ]
  return (
    <Page title={frame.keys}>
      <Section title={texts.list}>
        <Loaded query={api.useQuery('get', '/v1/keys')}>
          {({ items }) => <Table label={texts.list} columns={columns} rows={items} keyOf={({ id }) => id} none={texts.none} />}
        </Loaded>
      </Section>
      <NewKey />
      <CheckToken />
    </Page>
  )
}

/** Sends a credential as a program would. @throws Problem why it is refused; that it may not read rooms proves it valid */
const tryToken = async (token: string): Promise<'valid' | 'limited'> => {
  const response = await fetch(addressOf('/v1/rooms?limit=1'), { headers: { Authorization: `Bearer ${token}` }, credentials: 'omit' })
  if (response.ok) {
    return 'valid'
  }
  if (response.status === 403) {
    return 'limited'
  }
  throw (await response.json()) as Problem
}

/** For a program that gets a 401: what the service thinks of its credential. */
const CheckToken = () => {
  const texts = useTexts().keys
  const { mutate, data, error } = useMutation({ mutationFn: tryToken, gcTime: 0 })
  return (
    <Section title={texts.check}>
      <Form onSend={(read) => mutate(read('token'))} className="fields">
        <Field label={texts.token} name="token" type="password" required />
        <button type="submit">{texts.checkIt}</button>
      </Form>
      {data && <Notice title={texts[data]} />}
      <Failure error={error} />
    </Section>
  )
}

const scopes = ['rooms:read', 'rooms:command', 'events:read', 'audit:read', 'admin'] as const satisfies readonly Scope[]

const hexOf = (bytes: Uint8Array): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')

/** @returns a secret, and its line for API_KEYS_FILE */
const make = (form: FormData) => {
  const secret = hexOf(crypto.getRandomValues(new Uint8Array(24)))
  const hash = hexOf(sha256(new TextEncoder().encode(secret)))
  const key = { id: String(form.get('id')).trim(), sha256: hash, scopes: form.getAll('scope'), mayActFor: form.has('mayActFor') }
  return { secret, entry: JSON.stringify(key) }
}

/** Makes a key here, in the browser: the service only ever learns its hash. */
const NewKey = () => {
  const texts = useTexts().keys
  const [made, setMade] = useState<ReturnType<typeof make>>()
  const named = (name: string, detail: string) => (
    <>
      {name} <span className="quiet">{detail}</span>
    </>
  )
  return (
    <Section title={texts.make}>
      <p className="quiet">{texts.makeDetail}</p>
      <Form onSend={(_, form) => setMade(make(new FormData(form)))} className="stack">
        <Field label={texts.id} name="id" required placeholder="dashboard" />
        <fieldset className="card">
          <legend>{texts.scopes}</legend>
          {scopes.map((scope) => (
            <Check
              key={scope}
              label={named(scope, texts.scopeDetails[scope])}
              name="scope"
              value={scope}
              defaultChecked={scope === 'rooms:read'}
            />
          ))}
          <Check label={named(texts.mayActFor, texts.mayActForDetail)} name="mayActFor" />
        </fieldset>
        <p>
          <button type="submit">{texts.make}</button>
        </p>
      </Form>
      {made && (
        <>
          <Secret secret={made.secret} />
          <h3>{texts.entry}</h3>
          <Code>{made.entry}</Code>
          <Copy text={made.entry} />
        </>
      )}
    </Section>
  )
}
