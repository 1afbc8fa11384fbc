import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { Webhook } from 'standardwebhooks'

/** The ways in which a receiver can fail until it is repaired. */
export const receiverFailureModes = ['500s', 'hanging', 'resetting', 'slow', 'gone'] as const
export type ReceiverFailureMode = (typeof receiverFailureModes)[number] | 'none'

interface Sent {
  readonly subject: string
  readonly revision: number
}

/** Only every 20th signature is verified, because the official package takes longer to verify one than all other work here. */
const checked = 20

/**
 * Starts a webhook receiver that stores only the latest revision of each room. Every event that it accepts must be either the
 * room's next event or a redelivery.
 */
export const startWebhookReceiver = async (ailment: ReceiverFailureMode, roll: () => number) => {
  const rooms = new Map<string, number>()
  const violations: string[] = []
  const hanging = new Set<ServerResponse>()
  const figures = { requests: 0, taken: 0, again: 0 }
  let isIll = ailment !== 'none'
  let verifier: Webhook | undefined

  const take = ({ subject, revision }: Sent): void => {
    const last = rooms.get(subject) ?? -1
    if (revision > last + 1 && violations.length < 5) {
      violations.push(`${ailment}: ${subject} went from ${last} to ${revision}`)
    }
    if (revision <= last) {
      figures.again += 1
    } else {
      rooms.set(subject, revision)
    }
    figures.taken += 1
  }
  const server = createServer(async (request, response) => {
    const parts = await Array.fromAsync(request).catch(() => undefined)
    if (!parts) {
      return
    }
    const body = Buffer.concat(parts as Buffer[]).toString()
    figures.requests += 1
    if (figures.requests % checked === 1) {
      try {
        verifier!.verify(body, request.headers as Record<string, string>)
      } catch (error) {
        violations.push(`${ailment}: ${(error as Error).message}`)
      }
    }
    if (isIll && ailment === 'gone') {
      return void response.writeHead(410).end()
    }
    if (isIll && ailment === 'hanging') {
      return void hanging.add(response)
    }
    if (isIll && ailment === '500s' && roll() < 0.3) {
      return void response.writeHead(500).end()
    }
    if (isIll && ailment === 'slow') {
      await delay(300)
    }
    const isReset = isIll && ailment === 'resetting' && roll() < 0.3
    // Half of the reset requests are processed even though their response is lost.
    if (!isReset || roll() < 0.5) {
      ;[JSON.parse(body) as Sent | Sent[]].flat().forEach(take)
    }
    if (isReset) {
      request.socket.destroy()
    } else {
      response.writeHead(204).end()
    }
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    ailment,
    rooms,
    violations,
    figures,
    expect: (secret: string): void => void (verifier = new Webhook(secret)),
    repair: (): void => {
      isIll = false
      for (const response of hanging) {
        response.destroy()
      }
    },
    close: async (): Promise<void> => {
      server.closeAllConnections()
      await once(server.close(), 'close')
    },
  }
}
