import { generateKeyPairSync, sign } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import * as inBrowser from '../../src/crypto/browser.js'
import * as inNode from '../../src/crypto/index.js'

const bytes = fc.uint8Array({ maxLength: 300 })
const toHex = (value: Uint8Array | undefined): string | undefined => value && Buffer.from(value).toString('hex')

describe('the browser crypto implementation', () => {
  it('processes bytes in the same way as the Node implementation', async () => {
    await fc.assert(
      fc.property(bytes, bytes, (a, b) => {
        expect(toHex(inBrowser.sha256(a))).toBe(toHex(inNode.sha256(a)))
        expect(toHex(inBrowser.createSha256Hasher().update(a).update('é').update(b).digest())).toBe(
          toHex(inNode.createSha256Hasher().update(a).update('é').update(b).digest()),
        )
        expect(toHex(inBrowser.joinBytes([a, b]))).toBe(toHex(inNode.joinBytes([a, b])))
        expect(inBrowser.areBytesEqual(a, b)).toBe(inNode.areBytesEqual(a, b))
        expect(inBrowser.areBytesEqual(a, Uint8Array.from(a))).toBe(true)
        expect(inBrowser.decodeUtf8(a)).toBe(inNode.decodeUtf8(a))
        expect(inBrowser.toBase64(a)).toBe(inNode.toBase64(a))
        expect(toHex(inBrowser.decodeBase64(inBrowser.toBase64(a)))).toBe(toHex(a))
      }),
    )
  })

  it('processes strings in the same way as the Node implementation', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom('a', '\n', 'é', '事', '😀', '\uD800') }), (text) => {
        expect(toHex(inBrowser.encodeUtf8(text))).toBe(toHex(inNode.encodeUtf8(text)))
        expect(inBrowser.decodeUtf8(inBrowser.encodeUtf8(`\uFEFF${text}`))).toBe(inNode.decodeUtf8(inNode.encodeUtf8(`\uFEFF${text}`)))
        expect(toHex(inBrowser.sha256(text))).toBe(toHex(inNode.sha256(text)))
      }),
    )
    expect(inBrowser.decodeBase64('no base64!')).toBeUndefined()
  })

  it('accepts a signature only for the matching message and key', () => {
    const [{ privateKey, publicKey }, otherPair] = [generateKeyPairSync('ed25519'), generateKeyPairSync('ed25519')]
    const body = inNode.encodeUtf8('a text\n')
    const signature = sign(null, body, privateKey)
    const altered = signature.with(7, signature[7]! ^ 1)
    for (const implementation of [inNode, inBrowser] as const) {
      const [key, otherKey] = [publicKey, otherPair.publicKey].map(
        (keyObject) => implementation.importPublicKey(inNode.exportRawPublicKey(keyObject)!) as never,
      )
      const isValid = (key: never, text: Uint8Array, signatureBytes: Uint8Array): boolean =>
        implementation.verifySignature(key, text, signatureBytes)
      expect(isValid(key!, body, signature)).toBe(true)
      expect(isValid(otherKey!, body, signature)).toBe(false)
      expect(isValid(key!, inNode.encodeUtf8('a test\n'), signature)).toBe(false)
      expect(isValid(key!, body, altered)).toBe(false)
      expect(isValid(key!, body, signature.subarray(1))).toBe(false)
      expect(toHex(implementation.exportRawPublicKey(key!))).toBe(toHex(inNode.exportRawPublicKey(publicKey)))
    }
  })
})
