import { describe, expect, it } from 'vitest'
import { callbackCommands, findCallbackConfigProblems, type CallbackConfig } from '../src/index.js'

const needs = {
  publicUrl: 'https://ledger.test',
  callbackPathSecret: 'secret',
  callbackTokens: ['new', 'old'],
  callbackKeep: ['Live.Other'],
}
const right: CallbackConfig = {
  url: 'https://ledger.test/callbacks/live/secret',
  commands: [...Object.values(callbackCommands), 'Live.Other', 'Live.More'],
  token: 'old',
}

describe('commands with two names', () => {
  const names = ['Live.CallbackAfterCloudRecordingChanged', 'Follow.CallbackAfterCloudRecordingChanged']
  it.each([names, names.toReversed()])('accepts a subscription to %s when %s is kept', (subscribed, kept) => {
    const config = { url: 'https://ledger.test/callbacks/live', commands: [...Object.values(callbackCommands), subscribed] }
    expect(findCallbackConfigProblems(config, { callbackPathSecret: undefined, callbackTokens: [], callbackKeep: [kept] })).toEqual([])
  })
})

describe('whether the vendor calls this ledger', () => {
  it.each([
    ['all as it should be, with more commands and either token', right, []],
    ['the same address in other letters', { ...right, url: 'https://Ledger.test:443/callbacks/live/secret' }, []],
    ['nothing configured', { commands: [] }, ['off']],
    ['an address elsewhere', { ...right, url: 'https://other.test/callbacks/live/secret' }, ['other-address']],
    ['another path there', { ...right, url: 'https://ledger.test/hook' }, ['other-address']],
    ['another path secret', { ...right, url: 'https://ledger.test/callbacks/live/old' }, ['other-path-secret']],
    ['no path secret', { ...right, url: 'https://ledger.test/callbacks/live' }, ['other-path-secret']],
    ['a command less', { ...right, commands: right.commands.slice(1) }, ['commands-missing']],
    ['a command to keep less', { ...right, commands: Object.values(callbackCommands) }, ['commands-missing']],
    ['no signing', { ...right, token: undefined }, ['unsigned']],
    ['another token, and a command less', { ...right, token: 'x', commands: [] }, ['commands-missing', 'other-token']],
  ] as const)('given %s, then that is found', (_, config, flaws) => {
    expect(findCallbackConfigProblems(config, needs)).toEqual(flaws)
  })

  it('given a ledger that knows no address of its own and takes unsigned ones, then the path alone counts', () => {
    const { callbackPathSecret: _, ...open } = { ...needs, publicUrl: undefined, callbackTokens: [] }
    const config = { ...right, url: 'https://anywhere.test/prefix/callbacks/live', token: undefined }
    expect(findCallbackConfigProblems(config, { ...open, callbackPathSecret: undefined })).toEqual([])
  })
})
