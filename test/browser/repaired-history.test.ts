import { describe, expect, it } from 'vitest'
import { sendCallbacks } from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { interceptCallbacks } from '../support/vendors/unreliable-callbacks.js'
import { openConsoleAs, setUpBrowserAndService } from './console.js'

const create = ['create', { roomName: 'First' }]
const transferTo = (newOwner: string) => ['transferOwner', { newOwner }]

withRequiredPrograms(['chromium'], 'the history after a repair', () => {
  describe('the history, after a check and then an import of the lost callbacks', () => {
    const setup = setUpBrowserAndService()

    it.each([
      { roomId: 'transfer', lost: [transferTo('dora')], titles: ['Owner changed'], shows: ['Owner: anna → dora'] },
      {
        roomId: 'two-transfers',
        lost: [transferTo('ben'), transferTo('dora')],
        titles: ['Owner changed', 'Owner changed'],
        shows: ['Owner: ben → dora'],
        superseded: ['Owner: ben (superseded by a newer value)'],
      },
      {
        roomId: 'later-transfer',
        lost: [transferTo('dora')],
        later: [transferTo('eve')],
        titles: ['Owner changed', 'Owner changed'],
        shows: ['Owner: anna → dora', 'Owner: dora → eve'],
      },
      {
        roomId: 'passed-on',
        lost: [transferTo('dora')],
        beforeImport: [transferTo('ben')],
        titles: ['Owner changed', 'Owner changed'],
        shows: ['Owner: anna → dora', 'Owner: dora → ben'],
      },
      {
        roomId: 'returned',
        lost: [transferTo('dora')],
        beforeImport: [transferTo('ben'), transferTo('dora')],
        titles: ['Owner changed', 'Owner changed', 'Owner changed'],
        shows: ['Owner: anna → dora', 'Owner: dora → ben', 'Owner: ben → dora'],
      },
      {
        roomId: 'returned-before-check',
        lost: [transferTo('dora'), transferTo('ben'), transferTo('dora')],
        titles: ['Owner changed', 'Owner changed', 'Owner changed'],
        shows: ['Owner: anna → dora', 'Owner: ben → dora'],
        superseded: ['Owner: ben (superseded by a newer value)'],
      },
      { roomId: 'rename', lost: [['rename', { roomName: 'Second' }]], titles: ['Room updated'], shows: ['Name: First → Second'] },
      { roomId: 'destroy', lost: [['dissolve']], titles: ['Room destroyed'] },
      { roomId: 'reuse', lost: [['dissolve'], create], titles: ['Room created', 'Room destroyed'] },
      { roomId: 'create', earlier: [], lost: [create], titles: [] },
    ])(
      'shows each change of $roomId once',
      async ({ roomId, earlier = [create], lost, beforeImport = [], later = [], titles, shows = [], superseded = [] }) => {
        const { world } = setup
        const { act, importCallbacks } = await interceptCallbacks(world)
        const play = async (actions) => (await Array.fromAsync(actions, ([action, fields]) => act(action, roomId, fields))).flat()
        await sendCallbacks(world, ...(await play(earlier)))
        const lostCallbacks = await play(lost)
        await createRoomSteps(world).reconcile(roomId).expect(200)
        await sendCallbacks(world, ...(await play(beforeImport)))
        await importCallbacks(lostCallbacks)
        await sendCallbacks(world, ...(await play(later)))

        const page = await openConsoleAs('analyst', setup, `/rooms/${roomId}`)
        const history = page.getByRole('table', { name: 'History' })
        await history.getByText('Imported').first().waitFor()

        const shownTitles = await history.locator('strong').allTextContents()
        const changes = (await history.getByRole('listitem').allTextContents()).map((text) => text.trim())
        expect(shownTitles.filter((title) => title !== 'Checked with the vendor')).toEqual([...titles, 'Room created'])
        expect(changes).toEqual(expect.arrayContaining(shows))
        expect(changes.filter((text) => text.includes('superseded'))).toEqual(superseded)
        expect(await history.textContent()).not.toMatch(/Not reported|After the room was destroyed/)
      },
    )

    it.each([
      { roomId: 'start-loaded', restart: ['dissolve', 'create'], shows: 'Owner: anna → dora' },
      { roomId: 'start-unloaded', restart: [], shows: 'Owner: dora (recorded after a newer report)' },
    ])('shows $shows for $roomId while pages remain', async ({ roomId, restart, shows }) => {
      const { world } = setup
      const { act, importCallbacks } = await interceptCallbacks(world)
      await sendCallbacks(world, ...(await act('create', roomId)))
      const songs = Array.from({ length: 200 }, (_, index) => ({
        CallbackCommand: 'Live.CallbackAfterSetMetadata',
        RoomId: roomId,
        Metadata: [{ Key: 'song', Value: String(index) }],
        EventTime: Date.now(),
      }))
      await sendCallbacks(world, ...songs)
      for (const action of restart) {
        await sendCallbacks(world, ...(await act(action, roomId)))
      }
      const lostCallbacks = await act('transferOwner', roomId, { newOwner: 'dora' })
      await createRoomSteps(world).reconcile(roomId).expect(200)
      await importCallbacks(lostCallbacks)

      const page = await openConsoleAs('analyst', setup, `/rooms/${roomId}`)
      const row = page.getByRole('table', { name: 'History' }).getByRole('row').filter({ hasText: 'Imported' })

      expect(await row.getByRole('listitem').textContent()).toContain(shows)
    })
  })
})
