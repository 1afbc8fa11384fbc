import { call, type ReleaseApi } from './erased-data.js'

const dayMs = 86_400_000

/** Declares two coverage gaps and resolves one, leaves a remembered check in `checks.json`, and adds a download to the access log. */
export const addCoverageAndAccessRecords = async (release: ReleaseApi): Promise<void> => {
  // The gap lies within the broadcast that was imported for two days ago.
  const from = Date.now() - 2 * dayMs + 600_000
  const period = { from: new Date(from).toISOString(), to: new Date(from + 300_000).toISOString() }
  await call(release, '/v1/coverage', { ...period, reason: 'The proxy was down' })
  const filledPeriod = { from: new Date(from + 600_000).toISOString(), to: new Date(from + 900_000).toISOString() }
  await call(release, '/v1/coverage', { ...filledPeriod, reason: 'The certificate had expired' })
  await call(release, '/v1/coverage/resolutions', { ...filledPeriod, reason: 'Imported the log' })
  // The first check stores the values that no callback reports. The second finds nothing new.
  await call(release, '/v1/rooms/karaoke-night/reconcile', {})
  await call(release, '/v1/rooms/karaoke-night/reconcile', {})
  const download = await fetch(`${release.url}/v1/broadcasts?format=csv`, { headers: { Authorization: `Bearer ${release.key}` } })
  await download.text()
}

/** Stores a request that has `requestedBy.name`. */
export const renameAsSignedInPerson = async (url: string, issuer): Promise<void> => {
  const token = await issuer.token({ sub: 'staff-7', email: 'lee@team.example', permissions: 'rooms:command' })
  const response = await fetch(`${url}/v1/rooms/karaoke-night`, {
    method: 'PATCH',
    headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json', Prefer: 'wait=5' },
    body: JSON.stringify({ roomName: 'Karaoke late' }),
  })
  if (!response.ok) {
    throw new Error(`The rename returned ${response.status}: ${await response.text()}`)
  }
}
