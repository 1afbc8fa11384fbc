import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { expectErased, startOwnRestorableWorld } from '../../support/steps/restore-steps.js'

const ann = 'annabelle'
const start = Date.now() - 5 * 3_600_000
const at = (minutes: number): number => start + Math.round(minutes * 60_000)
const create = (roomId: string, owner: string, minutes: number, RoomName = 'A show') => {
  const body = buildCreateCallback(roomId, owner, at(minutes))
  return { ...body, RoomInfo: { ...body.RoomInfo, RoomName } }
}
const handOver = (RoomId: string, from: string, to: string, minutes: number) => ({
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId,
  OriginalOwner_Account: from,
  CurrentOwner_Account: to,
  EventTime: at(minutes),
})
const log = [
  create(`live_${ann}`, ann, 0),
  create('hall', 'benedict', 1),
  create('stage', 'carolina', 2, `With ${ann} tonight`),
  buildSeatsCallback('stage', { 0: 'carolina', 1: ann }, at(2)),
  handOver('hall', 'benedict', ann, 11),
  buildMemberCallback('stage', 'Leave', [ann, 'carolina'], at(32)),
  handOver(`live_${ann}`, ann, 'dorothea', 40),
  handOver('hall', ann, 'benedict', 51),
  buildDestroyCallback(`live_${ann}`, at(60)),
  buildDestroyCallback('hall', at(61)),
  buildDestroyCallback('stage', at(62)),
]

const startWorld = async () => {
  const steps = await startOwnRestorableWorld({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
  const importLines = async (bodies: readonly object[], options: object = { erased: [ann] }) => {
    const lines = bodies.map((body) => JSON.stringify(body))
    const { body } = await steps.world
      .api('post', '/v1/callbacks/import')
      .send({ lines, ...options })
      .expect(200)
    return body.results.map(({ result }) => result)
  }
  const expectTrueFigures = async () => {
    const { items } = await steps.get('/v1/broadcasts/summary?by=owner')
    const figures = items.map(({ key, seconds, onAirSeconds }) => [key.split(':')[0], seconds, onAirSeconds ?? 0]).toSorted()
    expect(figures).toEqual([
      ['benedict', 1_200, 0],
      ['carolina', 3_600, 1_800],
      ['dorothea', 1_200, 0],
      ['erased', 4_800, 1_800],
    ])
    expect(await steps.get('/v1/rooms/hall/owners')).toMatchObject({ continuous: true })
    expect((await steps.download('/v1/audit/export')).text).not.toContain(ann)
  }
  return { ...steps, importLines, expectTrueFigures }
}

it("keeps other hosts' figures right if each line comes in its own request, and adds nothing when the log comes again", async () => {
  const steps = await startWorld()
  const { world, get, erase, importLines, expectTrueFigures } = steps
  await erase(ann)

  for (const line of log) {
    expect(await importLines([line])).toEqual(['recorded'])
  }

  await expectTrueFigures()
  expect((await get('/v1/rooms/stage')).info.roomName).toBe('With erased:2 tonight')
  await world.restart()
  expect(await importLines(log)).not.toContain('recorded')
  await sendCallbacks(world, ...log)
  await expectTrueFigures()
  await expectErased(steps, ann)
})

it('continues the erased broadcasts that the log overlaps, also without the service', async () => {
  const { world, backups, run, erase, listRoomIds, expectTrueFigures } = await startWorld()
  const missed = [log[6], log[7]]
  await sendCallbacks(world, ...log.filter((line) => !missed.includes(line)))
  await world.api('post', '/v1/erasures').send({ account: ann, reason: 'Requested', mentions: 'replace' }).expect(202)
  await erase('nobody')
  const [logFile, listFile] = [join(backups, 'log.ndjson'), join(backups, 'erased.txt')]
  writeFileSync(logFile, log.map((body) => JSON.stringify(body)).join('\n'))
  writeFileSync(listFile, `${ann}\n`)

  await world.restart({}, async () => {
    for (const summary of [/^2 recorded/, /^0 recorded/]) {
      expect(await run(['import', logFile, '--erased', listFile])).toMatchObject({ code: 0, stdout: expect.stringMatching(summary) })
    }
  })

  expect(await listRoomIds()).toEqual(['hall', 'live_erased:1', 'stage'])
  await expectTrueFigures()
})

it('keeps two erased hosts apart who did the same at the same moment, and leaves a room whose ID is an erased number', async () => {
  const { importLines, listRoomIds } = await startWorld()
  const erased = [ann, '10000042']

  for (const line of [create(`live_${ann}`, ann, 0), create('live_10000042', '10000042', 0), create('10000042', 'benedict', 1)]) {
    expect(await importLines([line], { erased })).toEqual(['recorded'])
  }

  expect(await listRoomIds()).toEqual(['10000042', 'live_erased:1', 'live_erased:2'])
})

it('asks for the list again after an import has erased an account that the ledger never had', async () => {
  const { importLines, expectTrueFigures } = await startWorld()
  await importLines(log)

  expect(await importLines(log, {})).not.toContain('recorded')

  await expectTrueFigures()
})

it('still asks for the list after a restore to before the import that erased the account', async () => {
  const { recordOldBroadcast, backUp, restore, importLines } = await startWorld()
  await recordOldBroadcast('lobby', 'zoe')
  await backUp()
  await importLines(log)

  await restore()

  expect(await importLines([log[0]!], {})).toEqual(['rejected'])
  expect(await importLines([log[0]!])).toEqual(['recorded'])
})

it.each([
  ['replace', 'With erased:1'],
  ['keep', 'With ann'],
])('follows the choice to %s mentions', async (mentions, roomName) => {
  const { get, importLines } = await startWorld()

  await importLines([create('stage', 'carolina', 0, 'With ann')], { erased: ['ann'], mentions })

  expect((await get('/v1/rooms/stage')).info.roomName).toBe(roomName)
})

describe.each([
  ['no list', {}],
  ['an empty list', { erased: [] }],
  ['a list without the account', { erased: ['somebody'] }],
])('a later import with %s', (_, options) => {
  it('skips the lines that are recorded under a placeholder', async () => {
    const { importLines, expectTrueFigures } = await startWorld()
    await importLines(log)

    expect(await importLines(log, options)).toEqual(log.map((line) => (JSON.stringify(line).includes(ann) ? 'erased' : 'duplicate')))

    await expectTrueFigures()
  })
})

it('records the line of a host who did the same at the same moment as an erased one', async () => {
  const { importLines, listRoomIds } = await startWorld()

  await importLines([create(`live_${ann}`, ann, 0)])
  await importLines([create('live_benedict', 'benedict', 0)])

  expect(await listRoomIds()).toEqual(['live_benedict', 'live_erased:1'])
})

describe.each(['an import', 'an erasure'])('after %s has erased a host, and a restart', (cause) => {
  const show = [create(`live_${ann}`, ann, 0), buildDestroyCallback(`live_${ann}`, at(60))]
  const twin = create('live_benedict', 'benedict', 0)
  const startAfterRestart = async (otherCallbacks: readonly object[] = []) => {
    const steps = await startWorld()
    await sendCallbacks(steps.world, ...otherCallbacks)
    if (cause === 'an import') {
      await steps.importLines(show)
    } else {
      await sendCallbacks(steps.world, ...show)
      await steps.erase(ann)
    }
    await steps.world.restart()
    return steps
  }

  it("rejects another host's line that fits the same erased callback, unless that host is listed too", async () => {
    const { world, importLines, listRoomIds } = await startAfterRestart()
    const lines = [twin, ...show].map((body) => JSON.stringify(body))

    const { body } = await world
      .api('post', '/v1/callbacks/import')
      .send({ lines, erased: [ann] })
      .expect(200)

    expect(body.results).toMatchObject([
      { result: 'rejected', why: expect.stringContaining('seems to be about another account') },
      { result: 'erased' },
      { result: 'erased' },
    ])
    expect(await importLines([twin])).toEqual(['rejected'])
    expect(await importLines([...show, twin], { erased: [ann, 'benedict'] })).toEqual(['erased', 'erased', 'erased'])
    expect(await listRoomIds()).toEqual(['live_erased:1'])
  })

  it("accepts another host's line that is recorded, or that has an erased callback of its own", async () => {
    const { erase, importLines } = await startAfterRestart([twin, buildDestroyCallback('live_benedict', at(30))])

    expect(await importLines([...show, twin])).toEqual(['erased', 'erased', 'duplicate'])
    await erase('benedict')
    expect(await importLines([show[1]!, twin])).toEqual(['erased', 'erased'])
  })
})

it('asks whether to rename a room whose ID is an erased number, if no line shows its owner', async () => {
  const { importLines, listRoomIds } = await startWorld()
  const [lines, erased] = [[buildDestroyCallback('10000042', at(60))], ['10000042']]

  expect(await importLines(lines, { erased })).toEqual(['rejected'])
  expect(await importLines(lines, { erased, mentions: 'keep' })).toEqual(['recorded'])

  expect(await listRoomIds()).toEqual(['10000042'])
})

describe('an account that came back after its erasure', () => {
  const room = `live_${ann}`
  const oldShow = [create(room, ann, 0), handOver(room, ann, 'dorothea', 10), buildDestroyCallback(room, at(20))]
  const startAfterErasure = async () => {
    vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true, advanceTimeDelta: 1 })
    onTestFinished(() => void vi.useRealTimers())
    const steps = await startWorld()
    await sendCallbacks(steps.world, ...oldShow)
    await steps.erase(ann)
    const minutes = (Date.now() - start) / 60_000 + 2
    await steps.world.restart({}, () => vi.setSystemTime(at(minutes + 1)))
    const newShow = [
      create(room, ann, minutes),
      handOver(room, ann, 'benedict', minutes + 0.1),
      buildDestroyCallback(room, at(minutes + 0.2)),
    ]
    const listOwners = async () => {
      const { items } = await steps.get('/v1/broadcasts')
      return items.map(({ roomId, owners }) => `${roomId}: ${owners.map(({ account }) => account).join(', ')}`).toSorted()
    }
    return { ...steps, newShow, listOwners }
  }
  const trueOwners = [`${room}: ${ann}, benedict`, 'live_erased:1: erased:1, dorothea']

  it.each([
    ['has a part of the new broadcast', [0, 2], []],
    ['has a part of the new broadcast, and the log has the old one too', [1], oldShow],
    ['has missed the new broadcast, and the log has the old one too', [], oldShow],
  ])('keeps its name in new lines if the ledger %s', async (_, receivedIndexes, oldLines) => {
    const { world, newShow, importLines, listOwners } = await startAfterErasure()
    await sendCallbacks(world, ...receivedIndexes.map((index) => newShow[index]))

    await importLines([...oldLines, ...newShow])

    expect(await listOwners()).toEqual(trueOwners)
  })

  it('stays erased in old lines, which do not join its new room', async () => {
    const { world, get, download, newShow, importLines, listOwners } = await startAfterErasure()
    await sendCallbacks(world, ...newShow)

    await importLines([{ ...buildDestroyCallback(room, at(-10)), Operator_Account: ann }, create('hall', ann, 30)])

    expect(await listOwners()).toEqual(expect.arrayContaining([...trueOwners, 'hall: erased:2']))
    expect((await get(`/v1/broadcasts?roomId=${room}`)).items).toHaveLength(1)
    expect((await download(`/v1/rooms/${room}/history`)).text).not.toContain('erased:')
  })

  it('stays erased in all lines once it has been erased again', async () => {
    const { world, erase, download, importLines } = await startAfterErasure()
    const minutes = (Date.now() - start) / 60_000
    await sendCallbacks(world, create('stage', ann, minutes), buildDestroyCallback('stage', at(minutes) + 1))
    await erase(ann)

    expect(await importLines([...oldShow, create('hall', ann, minutes)])).toEqual(['erased', 'erased', 'erased', 'recorded'])

    expect((await download('/v1/audit/export')).text).not.toContain(ann)
  })
})

it('erases an account in lines after the latest erasure, if the ledger has lost that of the account', async () => {
  const { erase, importLines, listRoomIds } = await startWorld()
  await erase('somebody')

  await importLines([create(`live_${ann}`, ann, (Date.now() + 20_000 - start) / 60_000)])

  expect(await listRoomIds()).toEqual(['live_erased:2'])
})

it("skips a host's later creates after one that was lost", async () => {
  const { world, get, erase, importLines } = await startWorld()
  const room = `live_${ann}`
  const shows = [0, 100, 200].flatMap((minutes) => [create(room, ann, minutes), buildDestroyCallback(room, at(minutes + 20))])
  await sendCallbacks(world, ...shows.slice(1))
  await erase(ann)

  expect(await importLines(shows)).toEqual(['recorded', ...Array(5).fill('erased')])
  expect((await get('/v1/broadcasts')).items).toMatchObject([1_200, 1_200, 1_200].map((seconds) => ({ seconds, uncertain: false })))
})

it('never splits a broadcast whose room ID has kept another listed account', async () => {
  const { world, get, erase, importLines } = await startWorld()
  const room = `pk_${ann}_benedict`
  const received = [create(room, ann, 0), handOver(room, ann, 'dorothea', 10), buildDestroyCallback(room, at(70))]
  const [lost, options] = [handOver(room, 'dorothea', ann, 20), { erased: [ann, 'benedict'], mentions: 'keep' }]
  await sendCallbacks(world, ...received)
  await erase(ann)

  expect(await importLines([lost], options)).toEqual(['rejected'])
  await importLines([...received, lost], options)

  expect((await get('/v1/broadcasts')).items).toMatchObject([{ owners: [{ seconds: 600 }, { seconds: 600 }, { seconds: 3_000 }] }])
})

it("records an erased host's broadcast from before a renamed room that only a check has seen", async () => {
  const { rooms, get, erase, importLines } = await startWorld()
  await rooms.setFaults({ drop: 1 })
  await rooms.actAtVendor('create', `live_${ann}`, { account: ann })
  await rooms.reconcile(`live_${ann}`).expect(200)
  await rooms.setFaults()
  await rooms.actAtVendor('dissolve', `live_${ann}`, { account: ann, wait: true })
  await erase(ann)
  const room = 'live_benedict'

  await importLines([create(room, 'benedict', 0), handOver(room, 'benedict', 'dorothea', 10), buildDestroyCallback(room, at(70))], {
    erased: [ann, 'benedict'],
  })

  expect((await get('/v1/broadcasts?owner=dorothea')).items).toMatchObject([{ ownerSeconds: 3_600 }])
})

describe('the lost first half of a broadcast that an erasure has renamed', () => {
  const room = 'live_ann'
  const lost = [create(room, 'ann', 0), handOver(room, 'ann', 'bob', 60)]
  const received = [handOver(room, 'bob', 'ann', 120), buildDestroyCallback(room, at(180))]
  const erased = ['ann']
  const startAfterErasure = async () => {
    const steps = await startWorld()
    await sendCallbacks(steps.world, ...received)
    await steps.erase('ann')
    const expectOneBroadcast = async () => {
      const { items } = await steps.get('/v1/broadcasts?owner=bob')
      expect(items).toMatchObject([{ roomId: 'live_erased:1', owners: [{ seconds: 3_600 }, { seconds: 3_600 }, { seconds: 3_600 }] }])
    }
    const importFile = (bodies: readonly object[]) => {
      const [logFile, listFile, keyFile] = ['log.ndjson', 'erased.txt', 'admin.key'].map((name) => join(steps.backups, name))
      writeFileSync(logFile!, bodies.map((body) => JSON.stringify(body)).join('\n'))
      writeFileSync(listFile!, 'ann\n')
      writeFileSync(keyFile!, steps.world.secret)
      return steps.run(['import', logFile!, '--erased', listFile!, '--service', steps.world.url, '--key-file', keyFile!])
    }
    return { ...steps, expectOneBroadcast, importFile }
  }

  it('joins that broadcast, even if only a later batch of the file shows the placeholder', async () => {
    const { importFile, expectOneBroadcast } = await startAfterErasure()
    const filler = Array.from({ length: 500 }, () => create('other', 'eve', 61))

    const result = await importFile([...lost, ...filler, ...received])

    await expectOneBroadcast()
    expect(result).toMatchObject({ code: 0, stdout: expect.stringMatching(/^3 recorded, 499 duplicates.* 0 rejected, 2 erased/) })
  })

  it('is rejected until a line shows the placeholder', async () => {
    const { importFile, importLines, listRoomIds, expectOneBroadcast } = await startAfterErasure()

    expect(await importFile(lost)).toMatchObject({ code: 1, stdout: expect.stringMatching(/^0 recorded.* 2 rejected/) })
    expect(await importLines([handOver(room, 'bob', 'carl', 70)], { erased })).toEqual(['rejected'])
    expect(await listRoomIds()).toEqual(['live_erased:1'])

    expect(await importLines([...lost, received[1]!], { erased })).toEqual(['recorded', 'recorded', 'erased'])
    await expectOneBroadcast()
  })

  it('joins that broadcast, even if the account has already got a new placeholder in another', async () => {
    const { importLines, expectOneBroadcast } = await startAfterErasure()
    const laterShow = [create(room, 'ann', 200), buildDestroyCallback(room, at(210))]

    expect(await importLines(laterShow, { erased })).toEqual(['recorded', 'recorded'])
    await importLines([...lost, ...received], { erased })

    await expectOneBroadcast()
  })
})

it("records all lines of a new broadcast during which another erased host's broadcast begins", async () => {
  const { world, erase, importLines } = await startWorld()
  await sendCallbacks(world, create('live_benedict', 'benedict', 30), buildDestroyCallback('live_benedict', at(90)))
  await erase('benedict')
  const room = `live_${ann}`

  expect(await importLines([create(room, ann, 0), handOver(room, ann, 'bob', 40)])).toEqual(['recorded', 'recorded'])
  expect(await importLines([buildDestroyCallback(room, at(60))])).toEqual(['recorded'])
})

describe("text that another operator sets in an erased host's room", () => {
  const update = (RoomId: string, minutes: number, info: object) => ({
    CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
    Operator_Account: 'backend',
    EventTime: at(minutes),
    RoomInfo: { RoomId, ...info },
  })
  const show = [
    create('r1', 'ann', 0),
    update('r1', 1, { RoomName: "ann's karaoke", CoverURL: 'https://cdn.example/u/ann.jpg' }),
    update('r1', 2, { RoomName: 'Annabel Smith live' }),
    {
      CallbackCommand: 'Live.CallbackAfterSetMetadata',
      Operator_Account: 'backend',
      RoomId: 'r1',
      Metadata: [{ Key: 'host', Value: 'ann' }],
      EventTime: at(3),
    },
    buildDestroyCallback('r1', at(10)),
  ]
  const erased = ['ann']

  it.each([
    ['one request', [], [show]],
    ['a request for each line', [], show.map((line) => [line])],
    ['a file with only the lost lines', [show[0]!, show[4]!], [show.slice(1, 4)]],
  ])('is erased in %s, and is not recorded again', async (_, received, requests) => {
    const { world, get, erase, readEvents, importLines } = await startWorld()
    await sendCallbacks(world, ...received)
    await erase('ann')

    for (const lines of requests) {
      expect(new Set(await importLines(lines, { erased }))).toEqual(new Set(['recorded']))
    }

    const imported = (await readEvents('room-r1')).filter(({ metadata }) => metadata.callback?.receivedFrom === 'import')
    expect(imported).toHaveLength(requests.flat().length)
    expect(JSON.stringify(imported.map(({ data, metadata }) => [data, metadata]))).not.toMatch(/\bann\b|Annabel/)
    expect((await get('/v1/rooms/r1')).metadata).toEqual({ host: 'erased:2' })
    await world.restart()
    expect(await importLines(show, { erased })).not.toContain('recorded')
    await sendCallbacks(world, ...show)
    expect((await readEvents('room-r1')).filter(({ type }) => type !== 'SubjectErased')).toHaveLength(show.length)
  })

  it("stays in a broadcast that has another owner, and in the room's next broadcast", async () => {
    const { download, importLines } = await startWorld()
    const shared = [create('r1', 'ann', 20), handOver('r1', 'ann', 'bob', 21), update('r1', 22, { RoomName: 'Duet' })]

    await importLines([...show, ...shared, buildDestroyCallback('r1', at(23)), create('r1', 'bob', 30, 'Solo')], { erased })

    expect((await download('/v1/audit/export')).text).toMatch(/Duet[^]*Solo/)
  })
})
