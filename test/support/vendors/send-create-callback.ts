import { expect } from 'vitest'
import { buildCreateCallback } from '../steps/on-air-steps.js'
import { buildSignedQuery } from './signed-query.js'

/** Sends the callback that creates a room to the service at `url`, which must accept it. */
export const sendCreateCallback = async (url: string, roomId: string): Promise<void> => {
  const body = buildCreateCallback(roomId, 'benjamin', Date.now())
  const query = buildSignedQuery({ CallbackCommand: body.CallbackCommand })
  expect((await fetch(`${url}/callbacks/live?${query}`, { method: 'POST', body: JSON.stringify(body) })).status).toBe(200)
}
