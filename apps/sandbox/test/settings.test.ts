import { expect, it } from 'vitest'
import { readSandboxSettings } from '../src/index.js'

it('has a default for every sandbox setting', () => {
  expect(readSandboxSettings({})).toMatchObject({
    settings: {
      port: 3001,
      host: '127.0.0.1',
      sdkAppId: 1400000000,
      adminAccounts: ['administrator'],
      secretKey: expect.stringMatching(/^[0-9a-f]{64}$/),
    },
  })
})

it('reads environment variables, treats empty values as unset, and prefers SANDBOX_PORT to PORT', () => {
  const env = {
    PORT: '3000',
    SANDBOX_PORT: '0',
    SANDBOX_ADMIN_ACCOUNTS: 'a, b',
    SANDBOX_CALLBACK_URL: 'http://x/y',
    SANDBOX_CALLBACK_TOKEN: '',
    SANDBOX_SDK_APP_ID: '7',
  }
  expect(readSandboxSettings(env)).toMatchObject({
    settings: { port: 0, adminAccounts: ['a', 'b'], callbackUrl: 'http://x/y', callbackToken: undefined, sdkAppId: 7 },
  })
  expect(readSandboxSettings({ PORT: '3005' })).toMatchObject({ settings: { port: 3005 } })
})

it('reports every invalid environment variable without revealing its value', () => {
  const env = { PORT: '99999', SANDBOX_SDK_APP_ID: 'x', SANDBOX_CALLBACK_URL: 'ftp://hidden', SANDBOX_ADMIN_ACCOUNTS: ',' }
  const result = readSandboxSettings(env)
  const problems = 'problems' in result ? result.problems.join('\n') : ''
  for (const name of Object.keys(env)) {
    expect(problems).toContain(name)
  }
  expect(problems).not.toContain('hidden')
})
