import { BlockList } from 'node:net'
import { describe, expect, it } from 'vitest'
import { validateTargetUrl } from '../../../src/deliveries/engine/target-allowlist.js'
import { emptyAllowlist } from '../support/empty-allowlist.js'

const networks = new BlockList()
networks.addSubnet('10.0.0.0', 8, 'ipv4')
networks.addSubnet('fd00::', 8, 'ipv6')
const allowlist = { hosts: new Set(['hooks.internal']), networks }

/** Different ways to write a host that points to this machine, its local network, or a cloud metadata service. */
const privateTargets = [
  'localhost',
  'LocalHost',
  'localhost.',
  'localhost..',
  'events.localhost',
  'localhost.localdomain',
  '%6c%6f%63%61lhost',
  'ｌｏｃａｌｈｏｓｔ',
  '127.0.0.1',
  '127.0.0.1.',
  '127.1',
  '0177.0.0.1',
  '0x7f.0.0.1',
  '0x7F000001',
  '2130706433',
  '017700000001',
  '①②⑦.⓪.⓪.①',
  '１２７。０。０。１',
  '0.0.0.0',
  '0',
  '10.1.2.3',
  '172.31.255.255',
  '192.168.0.1',
  '100.64.0.1',
  '169.254.169.254',
  '0xa9fea9fe',
  '100.100.100.200',
  '168.63.129.16',
  '198.18.0.1',
  '224.0.0.1',
  '255.255.255.255',
  '[::]',
  '[::1]',
  '[0:0:0:0:0:0:0:1]',
  '[::ffff:127.0.0.1]',
  '[::ffff:a9fe:a9fe]',
  '[::127.0.0.1]',
  '[::ffff:0:127.0.0.1]',
  '[64:ff9b::127.0.0.1]',
  '[64:ff9b:1::10.0.0.1]',
  '[2002:7f00:1::]',
  '[2001:0:7f00:1::]',
  '[fe80::1]',
  '[fe80::1%25eth0]',
  '[fec0::1]',
  '[fd00:ec2::254]',
  '[ff02::1]',
  'metadata',
  'metadata.google.internal',
  'metadata.google.internal.',
  'metadata.tencentyun.com',
  'instance-data.ec2.internal',
  'printer.local',
  'router.lan',
  'nas.home.arpa',
]

describe('target URL validation', () => {
  it.each(privateTargets)('rejects %s with any port and path', (host) => {
    for (const url of [`https://${host}`, `https://${host}:8443/events?for=us`, `HTTPS:\\\\${host}\\events`]) {
      expect(validateTargetUrl(url, emptyAllowlist).message).toMatch(/must not point to a private|must be a URL/)
    }
  })

  it.each([
    ['http://hooks.example.org/events', 'must begin with https://, unless its host is listed in DELIVERY_ALLOW'],
    ['ftp://hooks.example.org/events', 'must begin with https://'],
    ['file:///etc/passwd', 'must begin with https://'],
    ['https://user@hooks.example.org/', /must not contain a user name/],
    ['https://hooks.example.org@127.0.0.1/', /must not contain a user name/],
    ['https://:secret@hooks.example.org/', /must not contain a user name or password/],
    ['hooks.example.org/events', /must be a URL/],
    ['https://', /must be a URL/],
  ])('rejects %s and gives the specific reason', (url, problem) => {
    expect(validateTargetUrl(url, emptyAllowlist).message).toMatch(problem)
  })

  it.each(['https://hooks.example.org/events', 'https://example.org:8443', 'https://93.184.215.14/', 'https://[2606:4700::6810:84e5]/'])(
    'accepts %s',
    (url) => {
      expect(validateTargetUrl(url, emptyAllowlist)).toBeUndefined()
    },
  )

  it('accepts plain HTTP only for hosts and networks in the allowlist', () => {
    const allowedUrls = ['hooks.internal', 'HOOKS.internal.', '10.1.2.3', '[::ffff:10.1.2.3]', '[fd12::1]'].flatMap((host) => [
      `http://${host}:3000/`,
      `https://${host}/`,
    ])
    for (const url of allowedUrls) {
      expect([url, validateTargetUrl(url, allowlist)]).toEqual([url, undefined])
    }
    for (const host of ['other.internal', 'sub.hooks.internal', '11.1.2.3', '192.168.0.1', '[fe80::1]']) {
      expect(validateTargetUrl(`http://${host}/`, allowlist).message).toBe(
        'must begin with https://, unless its host is listed in DELIVERY_ALLOW',
      )
    }
  })
})
