import { linkSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { openSqliteEventStore } from '#store/sqlite'
import { describeEventStore } from '#platform/settings'
import { parseStoreOption, withStores } from '../src/migrate/migrate.js'

describe('parseStoreOption', () => {
  it.each([
    ['sqlite:data/room-ledger.db', 'sqlite', 'sqlite:data/room-ledger.db'],
    ['esdb://127.0.0.1:2113?tls=false', 'eventstoredb', 'esdb://127.0.0.1:2113'],
    ['esdb+discover://admin:hidden@one:2113,two:2113/?tls=true', 'eventstoredb', 'esdb+discover://one:2113,two:2113'],
    ['esdb://admin:hid/den?pass@word@one:2113?tls=true', 'eventstoredb', 'esdb://one:2113'],
    ['esdb://admin:hidden@one?tlsCAFile=/etc/a@b/ca.crt', 'eventstoredb', 'esdb://b'],
  ])('parses %s as %s and displays it as %s', (text, kind, label) => {
    const store = parseStoreOption('--to', text)
    expect([store.kind, describeEventStore(store)]).toEqual([kind, label])
  })

  it.each(['', 'data/room-ledger.db', 'sqlite:', 'sqlite::memory:', 'esdb://', 'postgres://admin:hidden@host/db', 'mysql://hidden'])(
    'rejects "%s" with an error that includes the option name but not its value',
    (text) => {
      const parse = () => parseStoreOption('--from', text)
      expect(parse).toThrow(/^--from must be sqlite:PATH, or an EventStoreDB connection string/)
      expect(parse).not.toThrow(/hidden/)
    },
  )
})

describe('the migrate command, when opening the stores', () => {
  let directory: string
  beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'room-ledger-migrate-'))))
  afterEach(() => rmSync(directory, { recursive: true, force: true }))

  const pathTo = (name: string) => join(directory, name)
  const open = (from: string, to: string) =>
    withStores(parseStoreOption('--from', from), parseStoreOption('--to', to), async () => undefined)
  const createStore = async (name: string) => (await openSqliteEventStore(pathTo(name))).close()
  const openAsSource = (name: string) => open(`sqlite:${pathTo(name)}`, `sqlite:${pathTo('another.db')}`)

  it('reports a missing source file without creating it', async () => {
    await expect(openAsSource('missing.db')).rejects.toThrow(`--from sqlite:${pathTo('missing.db')}: there is no such file`)
    await expect(openAsSource('missing.db')).rejects.toThrow(/no such file/)
  })

  it('rejects an empty source file', async () => {
    writeFileSync(pathTo('empty.db'), '')
    await expect(openAsSource('empty.db')).rejects.toThrow(/--from .*empty\.db: the file is empty/)
  })

  it('rejects a file that is not a ledger', async () => {
    writeFileSync(pathTo('notes.txt'), 'not a database, however long it may be. '.repeat(20))
    await expect(openAsSource('notes.txt')).rejects.toThrow(/--from .*notes\.txt is not a SQLite database/)
    new DatabaseSync(pathTo('other.db')).exec('CREATE TABLE t (x)')
    await expect(openAsSource('other.db')).rejects.toThrow(/not a Room Ledger store/)
  })

  it('tells the user to stop the service if the source store is in use', async () => {
    const service = await openSqliteEventStore(pathTo('busy.db'))
    await expect(openAsSource('busy.db')).rejects.toThrow(/--from .*in use by another process.*Stop the service first/)
    await service.close()
    await openAsSource('busy.db')
  })

  it('rejects a source and destination that point to the same store, even if the store does not exist yet', async () => {
    await createStore('store.db')
    symlinkSync(pathTo('store.db'), pathTo('symbolic.db'))
    linkSync(pathTo('store.db'), pathTo('hard.db'))
    for (const alias of ['store.db', './store.db', 'symbolic.db', 'hard.db']) {
      await expect(open(`sqlite:${pathTo('store.db')}`, `sqlite:${directory}/${alias}`)).rejects.toThrow(
        /--from and --to refer to the same store/,
      )
    }
    await expect(open(`sqlite:${pathTo('new.db')}`, `sqlite:${directory}/./new.db`)).rejects.toThrow(/same store/)
    const esdbUrl = 'esdb://admin:hidden@one:2113'
    await expect(open(esdbUrl, esdbUrl)).rejects.toThrow('--from and --to refer to the same store: esdb://one:2113')
  })

  it('reports the option name and URL when a server times out, and closes the source store', async () => {
    await createStore('store.db')
    const silentServer = createServer(() => undefined).listen(0, '127.0.0.1')
    await new Promise((resolve) => silentServer.once('listening', resolve))
    const { port } = silentServer.address() as AddressInfo
    const startedAt = performance.now()
    const attempts = [1, port].map(async (port, n) => {
      await createStore(`${n}.db`)
      const error: Error = await open(`sqlite:${pathTo(`${n}.db`)}`, `esdb://admin:hidden@127.0.0.1:${port}?tls=false`).then(
        () => expect.fail('it opened'),
        (error: Error) => error,
      )
      expect(error.message).toMatch(new RegExp(`^--to esdb://127.0.0.1:${port}: .*the server is not responding`))
      expect(error.message).not.toContain('hidden')
      await openAsSource(`${n}.db`)
    })
    await Promise.all(attempts)
    expect(performance.now() - startedAt).toBeLessThan(30_000)
    silentServer.close()
  })

  it('explains an invalid connection string without revealing the password', async () => {
    await createStore('store.db')
    const to = 'esdb://admin:hidden@one:2113?tlsVerifyCert=false'
    await expect(open(`sqlite:${pathTo('store.db')}`, to)).rejects.toThrow(/--to esdb:\/\/one:2113: .*tlsCAFile/)
    await expect(open(`sqlite:${pathTo('store.db')}`, to)).rejects.not.toThrow(/hidden/)
  })
})
