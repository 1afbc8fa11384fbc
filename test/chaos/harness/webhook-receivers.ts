import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { Webhook } from 'standardwebhooks'

/** The ways in which a receiver can fail until it is repaired. */
export const receiverFailureModes = ['500s', 'hanging', 'resetting', 'slow', 'gone'] as const
export type ReceiverFailureMode = (typeof receiverFailureModes)[number] | 'none'

interface WebhookEvent {
  readonly subject: string
  readonly revision: number
}

/** Only every 20th signature is verified, because the official package takes longer to verify one than all other work here. */
const verifyEvery = 20

/**
 * Starts a webhook receiver that stores only the latest revision of each room. Every event that it accepts must be either the
 * room's next event or a redelivery.
 */
export const startWebhookReceiver = async (failureMode: ReceiverFailureMode, random: () => number) => {
  const rooms = new Map<string, number>()
  const violations: string[] = []
  const hangingResponses = new Set<ServerResponse>()
  const figures = { requests: 0, accepted: 0, redelivered: 0 }
  let isFailing = failureMode !== 'none'
  let verifier: Webhook | undefined

  const accept = ({ subject, revision }: WebhookEvent): void => {
    const lastRevision = rooms.get(subject) ?? -1
    if (revision > lastRevision + 1 && violations.length < 5) {
      violations.push(`${failureMode}: ${subject} skipped from revision ${lastRevision} to ${revision}`)
    }
    if (revision <= lastRevision) {
      figures.redelivered += 1
    } else {
      rooms.set(subject, revision)
    }
    figures.accepted += 1
  }
  const server = createServer(async (request, response) => {
    const chunks = await Array.fromAsync(request).catch(() => undefined)
    if (!chunks) {
      return
    }
    const body = Buffer.concat(chunks as Buffer[]).toString()
    figures.requests += 1
    if (figures.requests % verifyEvery === 1) {
      try {
        verifier!.verify(body, request.headers as Record<string, string>)
      } catch (error) {
        violations.push(`${failureMode}: ${(error as Error).message}`)
      }
    }
    if (isFailing && failureMode === 'gone') {
      return void response.writeHead(410).end()
    }
    if (isFailing && failureMode === 'hanging') {
      return void hangingResponses.add(response)
    }
    if (isFailing && failureMode === '500s' && random() < 0.3) {
      return void response.writeHead(500).end()
    }
    if (isFailing && failureMode === 'slow') {
      await delay(300)
    }
    const isReset = isFailing && failureMode === 'resetting' && random() < 0.3
    // Half of the reset requests are processed even though their response is lost.
    if (!isReset || random() < 0.5) {
      ;[JSON.parse(body) as WebhookEvent | WebhookEvent[]].flat().forEach(accept)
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
    failureMode,
    rooms,
    violations,
    figures,
    setSecret: (secret: string): void => void (verifier = new Webhook(secret)),
    repair: (): void => {
      isFailing = false
      for (const response of hangingResponses) {
        response.destroy()
      }
    },
    close: async (): Promise<void> => {
      server.closeAllConnections()
      await once(server.close(), 'close')
    },
  }
}
