import { createDirectoryStorage } from './sinks/directory-storage.js'
import { createHttpsSink } from './sinks/https-sink.js'
import { createListingSink } from './sinks/listing-sink.js'
import type { S3Settings } from './sinks/s3-client.js'
import { createS3Storage } from './sinks/s3-storage.js'
import type { CheckpointSink } from './sinks/sink-files.js'

export type { CheckpointSink }

/**
 * @param location A directory path, an https:// URL, or `s3://BUCKET/PREFIX`.
 * @param s3 The connection to the object store. Pass it only with an s3:// location.
 */
export const openCheckpointSink = (location: string, s3?: S3Settings): CheckpointSink => {
  if (/^https:\/\//i.test(location)) {
    return createHttpsSink(location)
  }
  if (!s3 && /^s3:\/\//i.test(location)) {
    throw new Error('An s3:// sink requires AUDIT_S3_ENDPOINT and an access key.')
  }
  return createListingSink(s3 ? createS3Storage(location, s3) : createDirectoryStorage(location))
}
