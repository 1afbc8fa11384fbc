import { describe, expect, it } from 'vitest'
import { callbackCommands, findCallbackConfigProblems, type CallbackConfig } from '../src/index.js'

const requirements = {
  publicUrl: 'https://ledger.test',
  callbackPathSecret: 'secret',
  callbackTokens: ['new', 'old'],
  callbackKeep: ['Live.Other'],
}
const validConfig: CallbackConfig = {
  url: 'https://ledger.test/callbacks/live/secret',
  commands: [...Object.values(callbackCommands), 'Live.Other', 'Live.More'],
  token: 'old',
}

describe('the comparison of callback types', () => {
  const names = ['Live.CallbackAfterCloudRecordingChanged', 'Follow.CallbackAfterCloudRecordingChanged']
  it.each([names, names.toReversed()])(
    'treats the enabled callback type %s as equivalent to the required type %s',
    (enabledType, requiredType) => {
      const config = { url: 'https://ledger.test/callbacks/live', commands: [...Object.values(callbackCommands), enabledType] }
      expect(
        findCallbackConfigProblems(config, { callbackPathSecret: undefined, callbackTokens: [], callbackKeep: [requiredType] }),
      ).toEqual([])
    },
  )
})

describe('findCallbackConfigProblems', () => {
  it.each([
    ['a correct configuration with extra commands and the older token', validConfig, []],
    ['the same URL with different case and an explicit port', { ...validConfig, url: 'https://Ledger.test:443/callbacks/live/secret' }, []],
    ['an empty configuration', { commands: [] }, ['off']],
    ['a URL on another host', { ...validConfig, url: 'https://other.test/callbacks/live/secret' }, ['other-address']],
    ['a URL with another path', { ...validConfig, url: 'https://ledger.test/hook' }, ['other-address']],
    ['a wrong path secret', { ...validConfig, url: 'https://ledger.test/callbacks/live/old' }, ['other-path-secret']],
    ['a missing path secret', { ...validConfig, url: 'https://ledger.test/callbacks/live' }, ['other-path-secret']],
    ['a missing room command', { ...validConfig, commands: validConfig.commands.slice(1) }, ['commands-missing']],
    ['a missing command that should be kept', { ...validConfig, commands: Object.values(callbackCommands) }, ['commands-missing']],
    ['disabled signing', { ...validConfig, token: undefined }, ['unsigned']],
    ['a wrong token combined with missing commands', { ...validConfig, token: 'x', commands: [] }, ['commands-missing', 'other-token']],
  ] as const)('returns the expected list of problems for %s', (_, config, problems) => {
    expect(findCallbackConfigProblems(config, requirements)).toEqual(problems)
  })

  it('checks only the path of the callback URL when no public URL or signing token is configured', () => {
    const { callbackPathSecret: _, ...openRequirements } = { ...requirements, publicUrl: undefined, callbackTokens: [] }
    const config = { ...validConfig, url: 'https://anywhere.test/prefix/callbacks/live', token: undefined }
    expect(findCallbackConfigProblems(config, { ...openRequirements, callbackPathSecret: undefined })).toEqual([])
  })
})
