import { hash } from 'node:crypto'
import type { S3Client } from './s3-client.js'
import { readDocument, readErrorCode } from './s3-responses.js'

/** Implements `CheckpointSink.inspect` for a bucket. */
export const inspectBucket = async (client: S3Client): Promise<readonly string[]> => {
  await assertWritable(client)
  return [await findLockWeakness(client), await findVersionWeakness(client)].filter((weakness) => weakness !== undefined)
}

/** A locked bucket would keep a test file. The upload therefore has a wrong checksum, which the store notices after it has checked access. */
const assertWritable = async (client: S3Client): Promise<void> => {
  const headers = { 'Content-Type': 'text/plain', 'Content-MD5': hash('md5', 'other content', 'base64') }
  const response = await client.send('PUT', { file: 'checkpoint-write-test.txt', headers, body: 'test' })
  if (!response.ok && !['BadDigest', 'InvalidDigest'].includes(readErrorCode(response))) {
    throw client.toError(response, 'a test write')
  }
}

const findLockWeakness = async (client: S3Client): Promise<string | undefined> => {
  const response = await client.send('GET', { query: { 'object-lock': '' } })
  const { ok, status } = response
  if (!ok && status !== 404) {
    return `did not reveal whether it has Object Lock (status ${status}). Allow s3:GetBucketObjectLockConfiguration, or check the lock with your provider`
  }
  const lock = readDocument(response).ObjectLockConfiguration
  const retention = lock?.Rule?.DefaultRetention
  if (lock?.ObjectLockEnabled !== 'Enabled' || retention === undefined) {
    return 'does not lock its checkpoints, so removing them would hide a rollback. Turn on Object Lock with a default retention period'
  }
  if (retention.Mode === 'GOVERNANCE') {
    return 'has Object Lock in governance mode, which privileged users can bypass. Use compliance mode'
  }
  return undefined
}

const findVersionWeakness = async (client: S3Client): Promise<string | undefined> => {
  const query = { versions: '', delimiter: '/', prefix: `${client.prefix}checkpoint-`, 'max-keys': '1' }
  const { status } = await client.send('GET', { query })
  return status === 403
    ? 'does not let the access key list versions, so a delete marker can hide a locked checkpoint. Allow s3:ListBucketVersions and s3:GetObjectVersion'
    : undefined
}
