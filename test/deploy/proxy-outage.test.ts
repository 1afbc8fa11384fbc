import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { expect, it, onTestFinished, vi } from 'vitest'
import { createCertificate } from '../double/certificate.js'
import { findFreePort } from '../support/runner/free-port.js'
import { startNginx } from '../support/servers/nginx.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createWorld, token } from '../support/service/world.js'

const outageMs = 180_000
const maxExcessMs = 180_000

withRequiredPrograms(['nginx'], 'an outage behind nginx, in which no room changes', () => {
  it.each(['a stopped proxy', 'an expired certificate'])('is a gap and raises the alert metric: %s', async (fault) => {
    vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true })
    const [valid, expired] = [await createCertificate(), await createCertificate(new Date(Date.now() - 60_000))]
    const authorities = getCACertificates()
    const port = await findFreePort()
    const publicUrl = `https://127.0.0.1:${port}`
    const world = await createWorld({ PUBLIC_URL: publicUrl, LIVE_CALLBACK_PROBE: 'true' })
    world.sandbox.setCallback(`${publicUrl}/callbacks/live`, token)
    onTestFinished(async () => {
      await world.close()
      expired.remove()
      setDefaultCACertificates(authorities)
      vi.useRealTimers()
    })
    const startProxy = (certificate = valid) => {
      setDefaultCACertificates([certificate.cert])
      return startNginx(Number(new URL(world.url).port), { port, certificate })
    }
    const readMetricsASecondLater = async () => {
      vi.setSystemTime(Date.now() + 1_000)
      return (await world.anonymous.get('/metrics')).text
    }
    const waitForMetric = async (line: RegExp) => {
      await expect.poll(readMetricsASecondLater, { interval: 100 }).toMatch(line)
    }
    const healthyProxy = await startProxy()
    await waitForMetric(/^live_callbacks_total\{result="test"\} [2-9]/m)

    // The service's clock keeps running between the ticks of the fake one, so it can be a few milliseconds ahead.
    vi.setSystemTime(Date.now() + 1_000)
    await healthyProxy.stop()
    const brokenAt = Date.now()
    const brokenProxy = fault === 'an expired certificate' ? await startProxy(expired) : undefined
    await waitForMetric(/^room_ledger_callback_outage 1$/m)
    expect(Date.now() - brokenAt).toBeLessThan(outageMs)
    vi.setSystemTime(brokenAt + outageMs)
    await brokenProxy?.stop()
    await startProxy()
    await waitForMetric(/^room_ledger_callback_outage 0$/m)

    const { items } = (await world.api('get', '/v1/coverage').expect(200)).body
    expect(items).toMatchObject([{ cause: 'not-arriving' }])
    const [from, to] = [Date.parse(items[0].from), Date.parse(items[0].to)]
    expect(from).toBeLessThanOrEqual(brokenAt)
    expect(to).toBeGreaterThanOrEqual(brokenAt + outageMs)
    expect(to - from).toBeLessThan(outageMs + maxExcessMs)
  })
})
