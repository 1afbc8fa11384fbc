import type { Metadata } from '@grpc/grpc-js'
import { loadClientGrpc } from './client-grpc.js'

/** The private part of gRPC that adds the compression headers to each call. */
interface CompressionModule {
  readonly CompressionFilter: { readonly prototype: { sendMetadata: (metadata: Promise<Metadata>) => Promise<Metadata> } }
}

let isPatched = false

/**
 * Stops gRPC from offering gzip. KurrentDB would compress every event and acknowledgment separately, which costs both sides more than any
 * other work on them. Neither gRPC nor the EventStoreDB client has an option for this.
 */
export const disableGrpcCompression = (): void => {
  if (isPatched) {
    return
  }
  isPatched = true
  const { prototype } = (loadClientGrpc('/build/src/compression-filter.js') as CompressionModule).CompressionFilter
  const { sendMetadata } = prototype
  prototype.sendMetadata = async function (metadata) {
    const headers = await sendMetadata.call(this, metadata)
    headers.set('grpc-accept-encoding', 'identity')
    return headers
  }
}
