import { describe, expect, it } from 'vitest'
import { projectionDefinitions } from '#store/projections'
import { problematicCharacters, hostileCases } from './hostile-events.js'
import { createdFact, createHistoryFact, projectHistory } from './history.js'
import { createProjectionRunner } from './projection-runner.js'

describe('the embedded projection engine with malicious event content', () => {
  it.each(hostileCases.map(({ what: description, events }) => [description, events] as const))(
    'emits the same entries for %s even if the projection is restarted after each event',
    (_, events) => {
      for (const { source } of projectionDefinitions) {
        const [continuousRunner, restartedRunner] = [createProjectionRunner(source), createProjectionRunner(source)]
        const numberedEvents = events.map((event, index) => ({ ...event, id: `id-${index}` }))
        continuousRunner.feed(...numberedEvents)
        for (const event of numberedEvents) {
          restartedRunner.feed(event)
          restartedRunner.restart()
        }
        expect(restartedRunner.emitted).toEqual(continuousRunner.emitted)
      }
    },
  )

  it.each(Object.entries(problematicCharacters).filter(([description]) => description !== 'half surrogate pairs'))(
    'preserves %s in keys, values, and account names',
    (_, text) => {
      const { entries } = projectHistory(
        createdFact(1, { roomName: text }, text),
        createHistoryFact(2, 'RoomMetadataSet', { entries: { [text]: text } }),
        createHistoryFact(3, 'RoomMetadataDeleted', { keys: [text] }),
        createHistoryFact(4, 'RoomAdminsChanged', { change: 'add', admins: [text] }),
      )
      expect(entries.map(({ changes }) => changes)).toEqual([
        [
          { field: 'owner', before: null, after: text, applied: true },
          { field: 'roomName', before: null, after: text, applied: true },
        ],
        [{ field: `metadata.${text}`, before: null, after: text, applied: true }],
        [{ field: `metadata.${text}`, before: text, after: null, applied: true }],
        [{ field: 'admins', before: [], after: [text], applied: true }],
      ])
    },
  )

  it('replaces a lone surrogate with U+FFFD', () => {
    const { last } = projectHistory(createdFact(1), createHistoryFact(2, 'RoomMetadataSet', { entries: { 'a\ud83d': '\ude00😀' } }))
    expect(last.changes).toEqual([{ field: 'metadata.a\ufffd', before: null, after: '\ufffd😀', applied: true }])
  })

  it('lists only the first 128 changed fields of an event, and reports how many were omitted', () => {
    const entries = Object.fromEntries(Array.from({ length: 1000 }, (_, index) => [`k${index}`, 'v']))
    const { last } = projectHistory(createdFact(1), createHistoryFact(2, 'RoomMetadataSet', { entries }))
    expect(last.changes).toHaveLength(128)
    expect(last).toMatchObject({ omitted: 872 })
  })
})
