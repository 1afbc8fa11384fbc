import { generateKeyPairSync, sign } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import * as inBrowser from '../../src/crypto/browser.js'
import * as inNode from '../../src/crypto/index.js'

const bytes = fc.uint8Array({ maxLength: 300 })
const hex = (some: Uint8Array | undefined): string | undefined => some && Buffer.from(some).toString('hex')

describe('the browser crypto implementation', () => {
  it('processes bytes in the same way as the Node implementation', () => {
    fc.assert(
      fc.property(bytes, bytes, (a, b) => {
        expect(hex(inBrowser.sha256(a))).toBe(hex(inNode.sha256(a)))
        expect(hex(inBrowser.createSha256Hasher().update(a).update('é').update(b).digest())).toBe(
          hex(inNode.createSha256Hasher().update(a).update('é').update(b).digest()),
        )
        expect(hex(inBrowser.joinBytes([a, b]))).toBe(hex(inNode.joinBytes([a, b])))
        expect(inBrowser.areBytesEqual(a, b)).toBe(inNode.areBytesEqual(a, b))
        expect(inBrowser.areBytesEqual(a, Uint8Array.from(a))).toBe(true)
        expect(inBrowser.decodeUtf8(a)).toBe(inNode.decodeUtf8(a))
        expect(inBrowser.toBase64(a)).toBe(inNode.toBase64(a))
        expect(hex(inBrowser.decodeBase64(inBrowser.toBase64(a)))).toBe(hex(a))
      }),
    )
  })

  it('processes strings in the same way as the Node implementation', () => {
    fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom('a', '\n', 'é', '事', '😀', '\uD800') }), (text) => {
        expect(hex(inBrowser.encodeUtf8(text))).toBe(hex(inNode.encodeUtf8(text)))
        expect(inBrowser.decodeUtf8(inBrowser.encodeUtf8(`\uFEFF${text}`))).toBe(inNode.decodeUtf8(inNode.encodeUtf8(`\uFEFF${text}`)))
        expect(hex(inBrowser.sha256(text))).toBe(hex(inNode.sha256(text)))
      }),
    )
    expect(inBrowser.decodeBase64('no base64!')).toBeUndefined()
  })

  it('accepts a signature only for the matching message and key', () => {
    const [{ privateKey, publicKey }, other] = [generateKeyPairSync('ed25519'), generateKeyPairSync('ed25519')]
    const body = inNode.encodeUtf8('a text\n')
    const signature = sign(null, body, privateKey)
    const altered = signature.with(7, signature[7]! ^ 1)
    for (const form of [inNode, inBrowser] as const) {
      const [key, otherKey] = [publicKey, other.publicKey].map((one) => form.importPublicKey(inNode.exportRawPublicKey(one)!) as never)
      const isValid = (key: never, text: Uint8Array, by: Uint8Array): boolean => form.verifySignature(key, text, by)
      expect(isValid(key!, body, signature)).toBe(true)
      expect(isValid(otherKey!, body, signature)).toBe(false)
      expect(isValid(key!, inNode.encodeUtf8('a test\n'), signature)).toBe(false)
      expect(isValid(key!, body, altered)).toBe(false)
      expect(isValid(key!, body, signature.subarray(1))).toBe(false)
      expect(hex(form.exportRawPublicKey(key!))).toBe(hex(inNode.exportRawPublicKey(publicKey)))
    }
  })
})
