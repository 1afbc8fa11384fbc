import { useMutation } from '@tanstack/react-query'
import { fetchFromService, withBasePath, api, type Problem, type Schemas } from '../api/client.js'
import { Field, Form } from '../components/form.js'
import { ErrorNotice, QueryResult, Notice, Page, Section } from '../components/page.js'
import { Badge } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { Time, useUiStrings } from '../preferences/preferences.js'

/** Lists the API keys and their scopes. Keys are defined in a file on the server, so this page cannot change them. */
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
    {
      title: texts.lastUsed,
      cell: ({ lastUsedAt }) => (lastUsedAt ? <Time at={lastUsedAt} isRelative /> : <span className="quiet">{texts.notUsed}</span>),
    },
  ]
  return (
    <Page title={layout.keys} description={texts.description}>
      <QueryResult query={api.useQuery('get', '/v1/keys')}>
        {({ items }) => <Table label={texts.list} columns={columns} rows={items} keyOf={({ id }) => id} emptyText={texts.empty} />}
      </QueryResult>
      <CredentialTester />
    </Page>
  )
}

/**
 * Tests a credential by sending it as an API client would. A 403 response means that it is valid but cannot read rooms.
 *
 * @throws A `Problem` that explains why the credential was rejected.
 */
const testCredential = async (token: string): Promise<'valid' | 'validWithoutRoomAccess' | 'malformed'> => {
  // A header cannot carry such a character.
  if (/[^ -~]/.test(token)) {
    return 'malformed'
  }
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
      {data && <Notice tone={data === 'malformed' ? 'bad' : 'good'} title={texts[data]} />}
      <ErrorNotice error={error} />
    </Section>
  )
}
