import { expect, it } from 'vitest'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'

const daysAgo = (days: number): string => new Date(Date.now() - days * 86_400_000).toISOString()

it("keeps the backup's resolutions, and lists the later ones, whose imports a restore loses", async () => {
  const { world, get, sendOldCallback, backUp, restore } = await startRestorableWorld()
  const [resolvedEarly, resolvedLate, declaredLate] = [30, 20, 10].map((days) => ({ from: daysAgo(days), to: daysAgo(days - 2) }))
  const post = (path: string, body: object) => world.api('post', path).send(body)
  const declare = (period: object) => post('/v1/coverage', { ...period, reason: 'Outage' }).expect(201)
  const resolve = (period: object, reason: string) => post('/v1/coverage/resolutions', { ...period, reason }).expect(201)
  const listReasons = async () =>
    (await get(`/v1/coverage?to=${daysAgo(1)}`)).items
      .filter(({ cause }) => cause === 'declared')
      .map(({ resolution }) => resolution?.reason)
  const lookUp = () => get(`/v1/audit/owner?roomId=hall&at=${daysAgo(15)}`)
  await sendOldCallback('CreateRoom', { RoomInfo: { RoomId: 'hall', Owner_Account: 'anna' } })
  await declare(resolvedEarly)
  await declare(resolvedLate)
  await resolve(resolvedEarly, 'Nothing happened')
  await backUp()
  const change = { RoomId: 'hall', OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben', EventTime: Date.parse(daysAgo(19)) }
  await post('/v1/callbacks/import', { lines: [JSON.stringify({ CallbackCommand: 'Live.CallbackAfterChangeOwner', ...change })] }).expect(
    200,
  )
  await resolve(resolvedLate, 'Imported the log')
  await declare(declaredLate)
  await resolve(declaredLate, 'A false alarm')
  expect(await lookUp()).toMatchObject({ owner: 'ben', resolvedGaps: 1 })

  const output = await restore()

  // The restore's own gap reaches back to the imported change.
  expect(await lookUp()).toMatchObject({ owner: 'anna', coverageGaps: { count: 2 } })
  expect((await get('/v1/broadcasts?roomId=hall')).items).toMatchObject([{ overlapsGap: true }])
  expect(await listReasons()).toEqual(['Nothing happened', undefined, undefined])
  expect(output.match(/^ {2}(resolution|coverage gaps) .*/gm)).toEqual([
    `  coverage gaps were declared from ${declaredLate.from} to ${declaredLate.to}`,
    expect.stringMatching(`resolution from ${resolvedLate.from} to ${resolvedLate.to} .*: Imported the log`),
    expect.stringMatching(`resolution from ${declaredLate.from} to ${declaredLate.to} .*: A false alarm`),
  ])
  await resolve(declaredLate, 'Repeated')
  expect(await listReasons()).toEqual(['Nothing happened', undefined, 'Repeated'])
})
