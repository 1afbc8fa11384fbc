import { afterEach, describe, expect, it, vi } from 'vitest'
import { isAccessibleToOthers } from '#platform/settings'

describe.runIf(process.platform !== 'win32')('isAccessibleToOthers', () => {
  afterEach(() => void vi.restoreAllMocks())

  it.each([
    ['a private file', { mode: 0o600, uid: 1000, gid: 1000 }, false],
    ['a secret that Kubernetes has mounted', { mode: 0o440, uid: 0, gid: 1000 }, false],
    ['a file that its owner shares with the group', { mode: 0o640, uid: 1000, gid: 1000 }, true],
    ['a file that root shares with another group', { mode: 0o440, uid: 0, gid: 50 }, true],
    ['a group-writable file', { mode: 0o460, uid: 0, gid: 1000 }, true],
    ['a world-readable file', { mode: 0o444, uid: 0, gid: 1000 }, true],
  ])('determines whether other users can access %s', (_name, stats, expected) => {
    vi.spyOn(process, 'getegid').mockReturnValue(1000)

    expect(isAccessibleToOthers(stats)).toBe(expected)
  })
})
