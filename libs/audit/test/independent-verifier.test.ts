import { createPublicKey, generateKeyPairSync } from 'node:crypto'
import { Verifier, type SignedEntity } from '@sigstore/verify'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { formatCheckpoint, buildInclusionProof, computeRoot, signNote, createNoteVerifier } from '../src/index.js'
import { buildTree } from './fixtures.js'

// These tests run our log through Sigstore's verifier. It checks that the checkpoint is a note signed by the log's key, and that the
// inclusion proof links the entry to the root. Sigstore requires an entry format that it knows, so the entry is a dummy `hashedrekord`.
// The signature inside that entry is irrelevant here and is always accepted.

const { privateKey } = generateKeyPairSync('ed25519')
const origin = 'room-ledger.example/1400000001'
const publicKey = createPublicKey(privateKey)
const logId = Buffer.from(createNoteVerifier(origin, publicKey).keyId, 'hex')
const anyKey = { publicKey, validFor: () => true }
const sigstore = new Verifier(
  {
    certificateAuthorities: [],
    timestampAuthorities: [],
    ctlogs: [],
    tlogs: [{ logID: logId, baseURL: `https://${origin}`, publicKey, validFor: { start: new Date(0), end: new Date(8.64e15) } }],
    publicKey: () => anyKey,
  },
  { timestampThreshold: 0 },
)

const signature = { content: 'AA==', publicKey: { content: btoa(publicKey.export({ type: 'spki', format: 'pem' })) } }
const entry = Buffer.from(
  JSON.stringify({ apiVersion: '0.0.1', kind: 'hashedrekord', spec: { data: { hash: { value: '00' } }, signature } }),
)

interface Claim {
  readonly leaf: Buffer
  readonly index: number
  readonly size: number
  readonly proof: readonly Buffer[]
  readonly note: string
}

const isAcceptedBySigstore = ({ leaf, index, size, proof, note }: Claim): boolean => {
  const entity: SignedEntity = {
    signature: {
      signature: Buffer.of(0),
      compareSignature: alwaysTrue,
      compareDigest: alwaysTrue,
      compareSignedDigest: alwaysTrue,
      verifySignature: alwaysTrue,
    },
    key: { $case: 'public-key', hint: '' },
    timestamps: [],
    tlogEntries: [
      {
        logIndex: String(index),
        logId: { keyId: logId },
        kindVersion: { kind: 'hashedrekord', version: '0.0.1' },
        integratedTime: '0',
        inclusionPromise: undefined,
        inclusionProof: {
          logIndex: String(index),
          rootHash: Buffer.alloc(0),
          treeSize: String(size),
          hashes: [...proof],
          checkpoint: { envelope: note },
        },
        canonicalizedBody: leaf,
      },
    ],
  }
  try {
    sigstore.verify(entity)
    return true
  } catch (error) {
    if ((error as { code?: unknown }).code === 'TLOG_INCLUSION_PROOF_ERROR') {
      return false
    }
    throw error
  }
}
const alwaysTrue = (): boolean => true

/** Generates a log that contains the entry at a random index, and a checkpoint size that covers the entry. */
const logs = fc
  .array(fc.uint8Array({ maxLength: 20 }), { maxLength: 300 })
  .chain((others) => fc.record({ others: fc.constant(others), index: fc.nat(others.length) }))
  .chain(({ others, index }) =>
    fc.record({
      leaves: fc.constant(others.toSpliced(index, 0, entry)),
      index: fc.constant(index),
      size: fc.integer({ min: index + 1, max: others.length + 1 }),
    }),
  )

const buildClaim = ({ leaves, index, size }: { leaves: readonly Uint8Array[]; index: number; size: number }): Claim => {
  const { readNode } = buildTree(leaves)
  const note = signNote(formatCheckpoint({ origin, size, root: computeRoot(size, readNode) }), { name: origin, privateKey })
  return { leaf: entry, index, size, proof: buildInclusionProof(index, size, readNode), note }
}

describe("Sigstore's verifier", () => {
  it('accepts our inclusion proofs, roots, and signed checkpoints', async () => {
    await fc.assert(
      fc.property(logs, (log) => {
        expect(isAcceptedBySigstore(buildClaim(log))).toBe(true)
      }),
    )
  })

  it('rejects an altered leaf, index, proof, or checkpoint', async () => {
    await fc.assert(
      fc.property(logs, (log) => {
        const claim = buildClaim(log)
        const unknownKey = generateKeyPairSync('ed25519').privateKey
        const body = claim.note.slice(0, claim.note.indexOf('\n\n') + 1)
        const altered = [
          { ...claim, leaf: Buffer.concat([entry, Buffer.from(' ')]) },
          { ...claim, index: claim.index + 1 },
          { ...claim, proof: [...claim.proof, Buffer.alloc(32)] },
          { ...claim, proof: claim.proof.slice(1).concat(Buffer.alloc(32)) },
          { ...claim, note: claim.note.replace(`\n${claim.size}\n`, `\n${claim.size + 1}\n`) },
          { ...claim, note: signNote(body, { name: origin, privateKey: unknownKey }) },
        ]
        expect(altered.filter(isAcceptedBySigstore)).toEqual([])
      }),
    )
  })
})
