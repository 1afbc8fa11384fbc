import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { sha256 } from '#audit/crypto'
import { fetchFromService, withBasePath, api, type Problem, type Schemas } from '../api/client.js'
import type { Scope } from '../api/session.js'
import { Checkbox, Field, Form } from '../components/form.js'
import { CodeBlock, CopyButton, ErrorNotice, QueryResult, Notice, Page, Section } from '../components/page.js'
import { Badge, SecretValue } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { Time, useUiStrings } from '../preferences/preferences.js'

/** Lists the API keys and their scopes. Keys are defined in a file on the server, so this page can generate a key but not save it. */
export const KeysPage = () => {
  const { layout, keys: texts } = useUiStrings()
  const columns: readonly TableColumn<Schemas['KnownKey']>[] = [
    { title: texts.id, cell: ({ id }) => <strong>{id}</strong> },
    {
      title: texts.scopes,
      className: 'wide',
      cell: ({ scopes, mayActFor }) => (
        <span className="row">
          {scopes.map((scope) => (
            <Badge key={scope}>{scope}</Badge>
          ))}
          {mayActFor && <Badge tone="busy">{texts.mayActFor}</Badge>}
        </span>
      ),
    },
    { title: texts.lastUsed, cell: ({ lastUsedAt }) => <Time at={lastUsedAt} isRelative /> },
  ]
  return (
    <Page title={layout.keys} description={texts.description}>
      <QueryResult query={api.useQuery('get', '/v1/keys')}>
        {({ items }) => <Table label={texts.list} columns={columns} rows={items} keyOf={({ id }) => id} emptyText={texts.empty} />}
      </QueryResult>
      <div className="columns">
        <KeyGenerator />
        <CredentialTester />
      </div>
    </Page>
  )
}

/**
 * Tests a credential by sending it as an API client would. A 403 response means that it is valid but cannot read rooms.
 *
 * @throws A `Problem` that explains why the credential was rejected.
 */
const testCredential = async (token: string): Promise<'valid' | 'validWithoutRoomAccess'> => {
  const response = await fetchFromService(withBasePath('/v1/rooms?limit=1'), {
    headers: { Authorization: `Bearer ${token}` },
    credentials: 'omit',
  })
  if (response.ok) {
    return 'valid'
  }
  if (response.status === 403) {
    return 'validWithoutRoomAccess'
  }
  throw (await response.json()) as Problem
}

/** Helps debug a 401 response by showing whether the service accepts a credential, and if not, why. */
const CredentialTester = () => {
  const texts = useUiStrings().keys
  const { mutate, data, error } = useMutation({ mutationFn: testCredential, gcTime: 0 })
  return (
    <Section title={texts.testTitle} description={texts.testDetail}>
      <Form onSubmit={(read) => mutate(read('token'))} className="fields">
        <Field label={texts.token} name="token" type="password" required />
        <button type="submit" className="second">
          {texts.test}
        </button>
      </Form>
      {data && <Notice tone="good" title={texts[data]} />}
      <ErrorNotice error={error} />
    </Section>
  )
}

const scopes = ['rooms:read', 'rooms:command', 'events:read', 'audit:read', 'audit:hold', 'admin'] as const satisfies readonly Scope[]

const toHex = (bytes: Uint8Array): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')

/** Generates a secret and the matching entry for API_KEYS_FILE. */
const generateKey = (form: FormData) => {
  const secret = toHex(crypto.getRandomValues(new Uint8Array(24)))
  const hash = toHex(sha256(new TextEncoder().encode(secret)))
  const key = { id: String(form.get('id')).trim(), sha256: hash, scopes: form.getAll('scope'), mayActFor: form.has('mayActFor') }
  return { secret, entry: JSON.stringify(key) }
}

/** Generates an API key in the browser, so that the service only ever sees its hash. */
const KeyGenerator = () => {
  const texts = useUiStrings().keys
  const [generated, setGenerated] = useState<ReturnType<typeof generateKey>>()
  const labelWithDetail = (name: string, detail: string) => (
    <span>
      <strong>{name}</strong> <span className="line quiet small">{detail}</span>
    </span>
  )
  return (
    <Section title={texts.generate} description={texts.generateDetail}>
      <Form onSubmit={(_, form) => setGenerated(generateKey(new FormData(form)))} className="stack">
        <Field label={texts.id} name="id" required placeholder="dashboard" />
        <fieldset>
          <legend>{texts.scopes}</legend>
          {scopes.map((scope) => (
            <Checkbox
              key={scope}
              label={labelWithDetail(scope, texts.scopeDetails[scope])}
              name="scope"
              value={scope}
              defaultChecked={scope === 'rooms:read'}
            />
          ))}
          <Checkbox label={labelWithDetail(texts.mayActFor, texts.mayActForDetail)} name="mayActFor" />
        </fieldset>
        <p>
          <button type="submit">{texts.generate}</button>
        </p>
      </Form>
      {generated && (
        <>
          <SecretValue secret={generated.secret} />
          <h3>{texts.entry}</h3>
          <CodeBlock>{generated.entry}</CodeBlock>
          <CopyButton text={generated.entry} />
        </>
      )}
    </Section>
  )
}
