import { expect, it } from 'vitest'
import { areDifferentSeatTemplates } from '../../src/events/seat-templates.js'

it.each([
  ['Karaoke', 'VideoDynamicGrid9Seats'],
  ['Karaoke', 'AudioSalon'],
  ['VideoFixedGrid9Seats', 'VideoDynamicGrid9Seats'],
  ['karaoke', 'video_landscape_4_seats'],
])('tells %s from %s', (a, b) => {
  expect([areDifferentSeatTemplates(a, b), areDifferentSeatTemplates(b, a)]).toEqual([true, true])
})

it.each([
  ['Karaoke', 'karaoke'],
  ['VideoLandscape4Seat', 'VideoLandscape4Seats'],
  ['VideoDynamicGrid9Seats', 'VIDEO_DYNAMIC_GRID_9_SEATS'],
  ['VideoDynamicGrid9Seats', '600'],
  ['Karaoke', 'KTV'],
  ['Karaoke', ''],
  ['Karaoke', undefined],
])('does not tell %s from %s', (a, b) => {
  expect([areDifferentSeatTemplates(a, b), areDifferentSeatTemplates(b, a)]).toEqual([false, false])
})
