import { beforeAll, describe, expect, it } from 'vitest'
import { createAuditSteps } from '../support/steps/audit-steps.js'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService } from './console.js'

const title = '<img src=x onerror=alert(1)> Free coins'

withRequiredPrograms(['chromium'], "an event's page", () => {
  describe("an event's page, for the Auditor role", () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0', LIVE_RECORD_ON_AIR: 'true' })
    let events

    beforeAll(async () => {
      const { world } = setup
      const steps = createRoomSteps(world)
      const confirm = (request) => request.set('Prefer', 'wait=30').expect(200)
      const report = (command: string, fields: object) =>
        world
          .callback({
            CallbackCommand: `Live.CallbackAfter${command}`,
            RoomId: 'hall',
            Operator_Account: 'anna',
            EventTime: Date.now(),
            ...fields,
          })
          .expect(200)
      await confirm(steps.create('hall'))
      await confirm(steps.update('hall', { roomName: title, isPublicVisible: false, category: [3, 4] }))
      await confirm(steps.changeOwner('hall', 'ben'))
      await report('SetMetadata', { Metadata: [{ Key: 'mood', Value: '<b>calm</b>' }] })
      await report('DelMetadata', { Keys: ['mood'] })
      await report('ModifyAdmin', { opType: 'add', Admin_Account: ['cleo', 'dan'] })
      await sendCallbacks(world, buildSeatsCallback('hall', { 1: 'cleo', 2: null }, Date.now()))
      await sendCallbacks(world, buildMemberCallback('hall', 'HeartbeatInterrupt', ['cleo'], Date.now()))
      await steps.reconcile('hall').expect(200)
      await world.reader('delete', '/v1/rooms/hall?reason=Spam').expect(403)
      await confirm(steps.destroy('hall').query({ reason: 'Ticket 7' }))
      await steps.destroy('nowhere').expect(404)
      await steps.setFaults({ failWith: 100001, commands: ['change_room_owner'] })
      await steps.changeOwner('unclear', 'ben').expect(202)
      await sendCallbacks(world, buildCreateCallback('gone', 'ida', Date.now() - 9_000), buildDestroyCallback('gone', Date.now() - 8_000))
      await steps.update('gone', { roomName: 'By Ida' }).set('On-Behalf-Of', 'ida').expect(404)
      await world.api('post', '/v1/erasures').send({ account: 'ida', reason: 'Request 17' }).expect(202)
      await world.api('post', '/v1/legal-holds').send({ account: 'ben', reason: 'Dispute' }).expect(201)
      const { text } = await createAuditSteps(world).download('/v1/audit/export')
      events = text
        .trim()
        .split('\n')
        .flatMap((line) => JSON.parse(line).content ?? [])
    })

    /** For each event: its type, text that selects it, and some of its values in English and in Chinese. */
    const cases = [
      ['RoomCreationRequested', 'hall', ['Name=First', 'Owner=anna', 'Seat template=Karaoke'], ['名称=First']],
      ['RoomCreated', 'hall', ['Name=First', 'Owner=anna'], ['房主=anna']],
      ['RoomUpdateRequested', 'hall', [`Name=${title}`, 'Public=No', 'Categories=3, 4'], [`名称=${title}`, '公开=否']],
      ['RoomUpdated', 'Free coins', [`Name=${title}`], [`名称=${title}`]],
      ['OwnerChangeRequested', 'hall', ['New owner=ben'], ['新房主=ben']],
      ['OwnerChanged', 'hall', ['Previous owner=anna', 'New owner=ben'], ['原房主=anna']],
      ['RoomMetadataSet', 'hall', ['Metadata “mood”=<b>calm</b>'], ['元数据“mood”=<b>calm</b>']],
      ['RoomMetadataDeleted', 'hall', ['Deleted metadata=mood'], ['删除的元数据=mood']],
      ['RoomAdminsChanged', 'hall', ['Added admins=cleo, dan'], ['新增的管理员=cleo, dan']],
      ['SeatsChanged', 'cleo', ['Seat 1=cleo'], ['麦位 1=cleo']],
      ['PresenceChanged', 'cleo', ['Accounts=cleo', 'Online=No', 'Cause=HeartbeatInterrupt'], ['在线=否']],
      ['LegalHoldPlaced', '', ['Account=ben', 'Reason=Dispute'], ['账号=ben']],
      ['SubjectErased', 'cursors', ['Room=gone'], ['房间=gone']],
      ['RoomObserved', 'hall', ['Room exists=Yes', 'Owner=ben'], ['房间存在=是']],
      ['RoomDestructionRequested', 'hall', ['Reason=Ticket 7'], ['原因=Ticket 7']],
      ['RoomDestroyed', 'hall', ['Cause=DestroyByUser', 'Gift coins=0'], ['礼物金币=0']],
      ['RequestAccepted', '', ['Vendor’s code=0'], ['服务商返回码=0']],
      ['RequestRejected', '', ['Vendor’s code=100004'], ['服务商返回码=100004']],
      ['RequestUnresolved', '', ['Vendor’s code=100001'], ['服务商返回码=100001']],
      ['RoomUpdateRequested', 'gone', ['Name=erased', 'On behalf of=erased:1'], ['名称=已抹除']],
      ['AuditAccessed', '[redacted]', ['Path=/v1/rooms/hall', 'Status=403', 'Parameter “reason”=[redacted]'], ['方法=DELETE']],
    ] as const

    it.each(['en', 'zh'])('shows the values of every kind of event as text, and marks erased ones (%s)', async (language) => {
      const page = await openConsoleAs('auditor', setup, '/audit')
      await page.evaluate(`localStorage.preferences = '{"language":"${language}","zone":"utc"}'`)
      for (const [type, text, english, chinese] of cases) {
        const { id } = events.find((event) => event.type === type && JSON.stringify(event.data).includes(text))
        await page.goto(`${setup.world.url}/events/${id}`)
        await page.locator('.properties').first().waitFor()
        const rows = await page
          .locator('.properties > div')
          .evaluateAll((items) => items.map((item) => [...item.children].map(({ textContent }) => textContent).join('=')))

        expect({ type, rows }).toEqual({ type, rows: expect.arrayContaining(language === 'en' ? english : chinese) })
        expect(await page.locator('#main :is(img, b, [role=alert])').count()).toBe(0)
      }
      await expectAccessible(page)
    })

    it('is reached from a denied command under People, which the access log lists with its room', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/people?person=reader')
      await page.evaluate(`localStorage.preferences = '{"language":"en","zone":"utc"}'`)
      await page.reload()
      await page.getByRole('row', { name: /DELETE \/v1\/rooms\/\{roomId\} hall .*Denied/ }).waitFor()
      await page.getByRole('link', { name: 'Change denied' }).click()
      await page.getByText('reader sent a request and was denied.').waitFor()

      await page.goto(`${setup.world.url}/audit/access-log`)
      await page.getByLabel('Key or account').fill('reader')
      await page.getByRole('button', { name: 'Show', exact: true }).click()
      const row = page.getByRole('row', { name: /Tried to destroy a room/ })
      expect(await row.textContent()).toMatch(/reader.*Denied.*roomId=hall reason=\[redacted\]/)
    })
  })
})
