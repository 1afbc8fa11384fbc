import { setTimeout as delay } from 'node:timers/promises'

/** Erases an account, and waits until its data is gone from the disk. */
export const erase = async ({ url, secret }: { readonly url: string; readonly secret: string }, account: string, prefer = '') => {
  const startedAt = performance.now()
  const headers = { authorization: `Bearer ${secret}`, 'content-type': 'application/json', prefer }
  const response = await fetch(`${url}/v1/erasures`, {
    method: 'POST',
    headers,
    body: JSON.stringify({ account, reason: 'Measured', mentions: 'replace' }),
  })
  if (response.status !== 202) {
    throw new Error(`The erasure request was rejected: ${await response.text()}`)
  }
  const responseSeconds = (performance.now() - startedAt) / 1000
  const { erasureId } = (await response.json()) as { readonly erasureId: string }
  for (;;) {
    const { status } = (await (await fetch(`${url}/v1/erasures/${erasureId}`, { headers })).json()) as { readonly status: string }
    if (status === 'done') {
      return { responseSeconds, completionSeconds: (performance.now() - startedAt) / 1000 }
    }
    await delay(100)
  }
}
