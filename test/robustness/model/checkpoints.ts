import { createHash } from 'node:crypto'
import { ensure } from './invariants.js'

const hash = (prefix: number, ...parts: Buffer[]): Buffer =>
  createHash('sha256')
    .update(Buffer.concat([Buffer.of(prefix), ...parts]))
    .digest()

/** Computes the Merkle tree hash of RFC 6962, section 2.1. */
const computeRoot = (leaves: readonly string[]): Buffer => {
  if (leaves.length === 1) {
    return hash(0, Buffer.from(leaves[0]))
  }
  const split = 2 ** Math.floor(Math.log2(leaves.length - 1))
  return hash(1, computeRoot(leaves.slice(0, split)), computeRoot(leaves.slice(split)))
}

/** Checks that the log begins with the leaves that a checkpoint signed. */
export const checkExtends = (leaves: readonly string[], checkpoint: string | undefined): void => {
  const [, size, root] = checkpoint?.split('\n') ?? []
  if (Number(size) > 0) {
    const actualRoot = leaves.length > 0 && computeRoot(leaves.slice(0, Number(size))).toString('base64')
    ensure('staysProvable', actualRoot === root, `The log of ${leaves.length} events does not extend the checkpoint of size ${size}`)
  }
}
