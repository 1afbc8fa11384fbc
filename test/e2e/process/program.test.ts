import { describe, expect, it } from 'vitest'
import { startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { runInShell } from '../../support/programs/run-in-shell.js'
import { setUpServiceProcesses } from '../../support/service/service-processes.js'
import { eventually } from '../../support/service/world.js'

describe('room-ledger serve', () => {
  const { start } = setUpServiceProcesses()
  const isReachable = (url: string): Promise<boolean> =>
    fetch(url).then(
      () => true,
      () => false,
    )

  describe('without settings', () => {
    it('prints a sign-in link and three working commands, and stops with its sandbox on SIGTERM', async () => {
      const program = start({ PORT: '0' })
      await program.waitForOutput(/\/stream\n/)
      const lines = program
        .stdout()
        .split('\n')
        .filter((line) => line.trim().startsWith('curl -s '))
      expect(lines).toHaveLength(3)
      const [room, ownerChange, owners] = [
        JSON.parse(await runInShell(lines[0]!)),
        JSON.parse(await runInShell(lines[1]!)),
        JSON.parse(await runInShell(lines[2]!)),
      ]
      expect(room).toMatchObject({ status: 'active', owner: 'carla' })
      expect(ownerChange).toMatchObject({ kind: 'change-owner', status: 'confirmed', reason: 'trying it out' })
      expect(owners).toMatchObject({ continuous: true, gaps: [] })
      expect(owners.items.map(({ to }: { to: string }) => to)).toEqual(['ben', 'carla', 'dora'])

      const [, url, apiKey] = /^Open (\S+)\/#key=(\S+)$/m.exec(program.stdout())!
      const session = await fetch(`${url}/session`, {
        method: 'POST',
        headers: { 'Content-Type': 'application/json', Origin: url! },
        body: JSON.stringify({ apiKey }),
      })
      expect(await session.json()).toMatchObject({ sandbox: true, user: { id: 'demo-key' } })

      const lastWeek = new URLSearchParams({ owner: 'maya', from: new Date(Date.now() - 7 * 24 * 3_600_000).toISOString() })
      const fetchSummary = () => fetch(`${url}/v1/broadcasts/summary?${lastWeek}`, { headers: { Authorization: `Bearer ${apiKey}` } })
      const { items } = await eventually(
        async () => (await (await fetchSummary()).json()) as { items: unknown[]; indexLag?: number },
        (summary) => 'items' in summary && summary.indexLag === undefined,
      )
      expect(items).toMatchObject([{ key: 'maya', broadcasts: 4, seconds: 380 * 60, viewers: 3601, uncertain: 0 }])

      const sandboxUrl = /Sandbox\s+(http\S+)/.exec(program.stdout())![1]!
      expect(await isReachable(`${sandboxUrl}/_sandbox/rooms`)).toBe(true)
      const signaledAt = performance.now()
      program.kill('SIGTERM')
      expect(await program.ended).toMatchObject({ code: 0, signal: null })
      expect(performance.now() - signaledAt).toBeLessThan(10_000)
      await eventually(
        () => isReachable(`${sandboxUrl}/_sandbox/rooms`),
        (reachable) => !reachable,
      )
      expect(program.stderr()).toBe('')
    })

    withRequiredPrograms(['curl'], 'the command that shows the live feed', () => {
      it("prints a command that streams the demo's events as they occur", async () => {
        const program = start({ PORT: '0' })
        const [line] = await program.waitForOutput(/curl -N .*/)
        const curl = startExternalProgram('sh', ['-c', line])
        try {
          const getEventTypes = () => [...curl.output().matchAll(/^event: room-ledger\.(\w+)$/gm)].map(([, type]) => type)
          await eventually(getEventTypes, (types) => types.includes('RoomCreated') && types.includes('OwnerChanged'))
          const before = getEventTypes().length
          const changeOwnerCommand = program
            .stdout()
            .split('\n')
            .find((outputLine) => outputLine.includes('-X PUT'))!
          await runInShell(changeOwnerCommand)
          await eventually(
            () => getEventTypes().slice(before),
            (types) => types.includes('OwnerChangeRequested') && types.includes('OwnerChanged'),
          )
        } finally {
          await curl.kill()
        }
      })
    })

    it('keeps its rooms and API key after being killed and restarted', async () => {
      const first = start({ PORT: '0' })
      await first.waitForOutput(/\/owners\n/)
      const key = /API key\s+(\S+)/.exec(first.stdout())![1]!
      first.kill('SIGKILL')
      await first.ended
      const second = start({ PORT: '0' })
      await second.waitForOutput(/\/owners\n/)
      expect(second.stdout()).toContain(key)
      const changeOwnerCommand = second
        .stdout()
        .split('\n')
        .find((line) => line.includes('-X PUT'))!
      expect(JSON.parse(await runInShell(changeOwnerCommand))).toMatchObject({ status: 'confirmed' })
    })
  })

  describe('with invalid settings', () => {
    const secrets = ['hidden-key-1', 'hidden-token-of-callbacks-2', 'hidden/path-3', 'hidden-password-4']
    const invalidEnv = {
      PORT: '99999',
      CONFIRMATION_TIMEOUT_MS: 'never',
      REQUIRE_REASON: 'perhaps',
      LIVE_CALLBACK_ALLOWED_IPS: 'not-a-range',
      EVENT_STORE_URL: `postgres://user:${secrets[3]}@example.org/db`,
      LIVE_CALLBACK_TOKEN: secrets[1]!,
      LIVE_CALLBACK_PATH_SECRET: secrets[2]!,
      LIVE_SECRET_KEY: secrets[0]!,
      LIVE_RATE_LIMIT: '-1',
    }
    const invalidVariables = Object.keys(invalidEnv).filter((name) => name !== 'LIVE_CALLBACK_TOKEN' && name !== 'LIVE_SECRET_KEY')

    it.each([
      [
        'invalid vendor settings',
        { ...invalidEnv, LIVE_BASE_URL: 'ftp://vendor' },
        [...invalidVariables, 'LIVE_BASE_URL', 'LIVE_SDK_APP_ID', 'LIVE_ADMIN_ACCOUNT', 'API_KEYS_FILE'],
      ],
      [
        'vendor settings without LIVE_BASE_URL',
        { ...invalidEnv, LIVE_SDK_APP_ID: 'mine' },
        [...invalidVariables, 'LIVE_BASE_URL', 'LIVE_SDK_APP_ID', 'LIVE_ADMIN_ACCOUNT', 'API_KEYS_FILE'],
      ],
      ['a non-numeric port in sandbox mode', { PORT: 'abc' }, ['PORT']],
    ])('reports %s in a single message that names each variable but no secrets, and exits with code 78', async (_, env, names) => {
      const program = start(env)
      expect(await program.ended).toMatchObject({ code: 78 })
      expect(program.stdout()).toBe('')
      const reportedVariables = program
        .stderr()
        .split('\n')
        .flatMap((line) => /^ {2}([A-Z_]+) /.exec(line)?.[1] ?? [])
      expect(reportedVariables.toSorted()).toEqual(names.toSorted())
      for (const secret of secrets) {
        expect(program.output()).not.toContain(secret)
      }
      expect(program.stderr()).not.toMatch(/^\s+at /m)
    })
  })
})
