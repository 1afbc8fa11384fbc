import { ANY, EventStoreDBClient, isCommandError, jsonEvent } from '@eventstore/db-client'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { StoreUnavailableError } from '#store'
import { startDouble, type Double } from '../../../../../test/double/index.js'
import { appendOk, collect, numberedEvent, expectWithin } from '../../support/store-fixture.js'
import { openEsdbStoreWithoutProjections } from '../../../src/eventstoredb/index.js'

const users = {
  admin: { password: 'changeit', groups: ['$admins'] },
  service: { password: 'p:w@ss word', groups: [] },
  guest: { password: 'guest', groups: [] },
}

describe('a connection to a server with authentication and TLS', () => {
  let double: Double
  beforeAll(async () => {
    double = await startDouble({ tls: true, users })
    const admin = EventStoreDBClient.connectionString(double.urlAs('admin', 'changeit'))
    await admin.setStreamMetadata('$all', { acl: { readRoles: ['service'] } })
    await admin.dispose()
  })
  afterAll(() => double.close())
  const openStoreAs = async (user: string, password: string) =>
    openEsdbStoreWithoutProjections({ connectionString: double.urlAs(user, password) })

  it('accepts a password with percent-encoded special characters', async () => {
    const store = await openStoreAs('service', users.service.password)
    await appendOk(store, 'access-1', [numberedEvent(1)])
    expect(await collect(store.readStream('access-1'))).toHaveLength(1)
    await store.close()
  })

  it('fails to open and names the missing permission if the user may not read $all', async () => {
    await expect(openStoreAs('guest', 'guest')).rejects.toThrow(/read \$all/)
  })

  it('fails to open with a wrong password, without revealing the password', async () => {
    const opening = expectWithin('a response', openStoreAs('service', 'wrong-secret'))
    const error: unknown = await opening.catch((error: unknown) => error)
    expect(error).toBeInstanceOf(StoreUnavailableError)
    expect(String(error)).toMatch(/access denied. Check the user and password/)
    expect(String(error)).not.toContain('wrong-secret')
  })

  it('is denied access to a stream with a restrictive ACL, but can still use other streams', async () => {
    const admin = EventStoreDBClient.connectionString(double.urlAs('admin', 'changeit'))
    await admin.appendToStream('closed-1', jsonEvent({ type: 'T', data: {} }), { expectedRevision: ANY })
    await admin.setStreamMetadata('closed-1', { acl: { readRoles: ['$admins'], writeRoles: ['admin'] } })
    await admin.dispose()
    const store = await openStoreAs('service', users.service.password)
    await expect(store.append('closed-1', [numberedEvent()], 'any')).rejects.toThrow(/access denied.*ACL/)
    await expect(collect(store.readStream('closed-1'))).rejects.toThrow(/access denied/)
    await appendOk(store, 'open-1', [numberedEvent()])
    await store.close()
  })

  it('requires a login to manage projections, and admin rights to delete them', async () => {
    const connect = (url: string) => EventStoreDBClient.connectionString(url)
    const [userClient, anonymousClient] = [connect(double.urlAs('service', users.service.password)), connect(double.url)]
    const getOutcomeType = (call: Promise<unknown>) =>
      call.then(
        () => 'done',
        (error: unknown) => (error as { type?: string }).type,
      )
    await userClient.createProjection('mine', "fromCategory('a').when({ T: () => undefined })")
    expect(await getOutcomeType(userClient.disableProjection('mine'))).toBe('done')
    expect(await getOutcomeType(userClient.deleteProjection('mine'))).toBe('access-denied')
    expect(await getOutcomeType(anonymousClient.getProjectionStatus('mine'))).toBe('access-denied')
    expect(await getOutcomeType(anonymousClient.getProjectionState('mine'))).toBe('access-denied')
    await Promise.all([userClient.dispose(), anonymousClient.dispose()])
  })

  it('returns access-denied when an unauthorized user sends a batch append with the official client', async () => {
    const client = EventStoreDBClient.connectionString(double.urlAs('service', users.service.password))
    const error: unknown = await client.appendToStream('$system-1', jsonEvent({ type: 'T', data: {} })).catch((error: unknown) => error)
    expect(error instanceof Error && isCommandError(error) && error.type).toBe('access-denied')
    await client.dispose()
  })
})

describe('a server that has no TLS', () => {
  it('denies access because the client silently omits the credentials', async () => {
    const double = await startDouble({ users: { admin: { password: 'changeit', groups: ['$admins'] } } })
    const result = await openEsdbStoreWithoutProjections({ connectionString: double.urlAs('admin', 'wrong') }).catch(
      (error: unknown) => error,
    )
    expect(result).toBeInstanceOf(StoreUnavailableError)
    expect(String(result)).toContain('access denied')
    await double.close()
  })
})
