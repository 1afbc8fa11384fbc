import { createHash } from 'node:crypto'
import type { RecordedEvent } from '#store'
import { problemTypes } from '../../../../libs/platform/src/problems/problem-types.js'
import type { Exchange } from '../../harness/relay.js'
import type { RawHttpResponse, RawRequest, NoResponseReason } from './raw-http.js'

const sha256 = (bytes: Buffer | string): string => createHash('sha256').update(bytes).digest('hex')
const isCallback = ({ path }: RawRequest): boolean => path.startsWith('/callbacks/')

/**
 * Collects the responses and checks the log against them.
 * @param secrets strings that must not appear in any response
 */
export const createResponseChecker = (secrets: readonly string[]) => {
  const responseViolations: string[] = []
  const statuses = new Map<string, number>()
  /** Maps the SHA-256 of each acknowledged callback body to whether a response included a ledger position. */
  const acknowledged = new Map<string, boolean>()
  const operations = new Set<string>()
  let keysWithoutOperation = 0

  const report = (request: RawRequest, problem: string): void => {
    const body = request.body?.subarray(0, 300).toString('latin1') ?? ''
    if (responseViolations.length < 50) {
      responseViolations.push(
        `${problem}: ${request.method} ${request.path.slice(0, 300)} ${JSON.stringify(request.headers).slice(0, 300)} ${body}`,
      )
    }
  }

  const checkResponse = (request: RawRequest, { status, headers, body }: RawHttpResponse): void => {
    if (secrets.some((secret) => body.includes(secret))) {
      report(request, 'the response contains a secret')
    }
    if (/\bat .{0,80}\.[jt]s:\d+|node_modules/.test(body)) {
      report(request, 'the response contains a stack trace')
    }
    const isHead = request.method === 'HEAD'
    const json = isHead || !/json/.test(headers.get('content-type') ?? '') ? undefined : tryParseJson(body)
    if (status >= 400 && !isHead) {
      const type = String(json?.['type'])
      const problemType = Object.entries(problemTypes).find(([slug]) => type === `/problems/${slug}`)?.[1]
      const isReadiness = request.path.startsWith('/health/') && status === 503
      if (
        !isReadiness &&
        (!problemType || problemType.status !== status || !headers.get('content-type')?.startsWith('application/problem+json'))
      ) {
        report(request, `the ${status} response is not a documented problem type: ${body.slice(0, 300)}`)
      } else if (type === '/problems/internal-error') {
        report(request, `500: ${body.slice(0, 300)}`)
      }
      if ((status === 503 || status === 429) && !headers.has('retry-after')) {
        report(request, `${status} without Retry-After`)
      }
    } else if (status >= 500) {
      report(request, `status ${status} for a HEAD request`)
    }
    if (isCallback(request)) {
      if (status === 200 && request.method === 'POST') {
        const id = sha256(request.body ?? '')
        acknowledged.set(id, acknowledged.get(id) === true || headers.has('ledger-position'))
      }
      return
    }
    if (typeof json?.['operationId'] === 'string') {
      operations.add(json['operationId'])
    } else if (request.headers.some(([name]) => name === 'Idempotency-Key')) {
      keysWithoutOperation += 1
    }
  }

  return {
    record: (request: RawRequest, response: RawHttpResponse | NoResponseReason): void => {
      const kind = isCallback(request) ? 'callbacks' : 'api'
      const name = `${kind} ${typeof response === 'string' ? response : response.status}`
      statuses.set(name, (statuses.get(name) ?? 0) + 1)
      if (typeof response !== 'string') {
        checkResponse(request, response)
      } else if (response === 'timeout' || !request.closesConnection) {
        report(request, `no response (${response})`)
      }
    },

    violations: (log: readonly RecordedEvent[], vendorCallbacks: readonly Exchange[]): string[] => {
      const acknowledgedHashes = new Set([
        ...acknowledged.keys(),
        ...vendorCallbacks.flatMap(({ status, body }) => (status === 200 ? [sha256(body)] : [])),
      ])
      const violations: string[] = [...responseViolations]
      const storedKeys = new Set<string>()
      let unknownClaims = 0
      for (const { id, stream, type, data, metadata } of log) {
        // Skip the service's own streams, such as access records, checkpoints, consumer positions, and coverage.
        if (/^(audit|feedConsumer|(apiKeyChanges|coverage|instances|drift|ledger|writeCheck)$)/.test(stream)) {
          continue
        }
        const body = metadata['callback'] as { readonly body: string; readonly command: string } | undefined
        if (body) {
          const sha = sha256(body.body)
          if (!acknowledgedHashes.has(sha)) {
            violations.push(`event ${id} (${type}) is a callback that was not acknowledged: ${body.body.slice(0, 300)}`)
          }
          // The same body with a different command counts as a different callback.
          const key = `${stream} ${body.command} ${sha}`
          if (storedKeys.has(key)) {
            violations.push(`a callback appears twice in ${stream}: ${body.body.slice(0, 300)}`)
          }
          storedKeys.add(key).add(sha)
        } else if (type === 'IdempotencyKeyClaimed') {
          unknownClaims += operations.has(String(data['operationId'])) ? 0 : 1
        } else if (type.endsWith('Requested') || /^Request(Accepted|Rejected|Unresolved)$/.test(type)) {
          if (!operations.has(String(data['operationId']))) {
            violations.push(`event ${id} (${type}) belongs to an operation that no response mentioned`)
          }
        } else if (metadata['source'] !== 'reconciliation') {
          violations.push(`event ${id} in ${stream} (${type}) was not caused by a callback, a command, or reconciliation`)
        }
      }
      for (const [sha, hasPosition] of acknowledged) {
        if (hasPosition && !storedKeys.has(sha)) {
          violations.push(`a callback with the SHA-256 ${sha} was acknowledged and is not in the log`)
        }
      }
      if (unknownClaims > keysWithoutOperation) {
        violations.push(`${unknownClaims} idempotency keys were claimed for operations that no response mentioned`)
      }
      return violations.slice(0, 60)
    },

    figures: (log: readonly RecordedEvent[]): Readonly<Record<string, number>> => ({
      ...Object.fromEntries([...statuses].toSorted(([a], [b]) => (a < b ? -1 : 1))),
      'callbacks acknowledged': acknowledged.size,
      operations: operations.size,
      events: log.length,
    }),
  }
}

const tryParseJson = (body: string): Record<string, unknown> | undefined => {
  try {
    return JSON.parse(body) as Record<string, unknown>
  } catch {
    return undefined
  }
}
