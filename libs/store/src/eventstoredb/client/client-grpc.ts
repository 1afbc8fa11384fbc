import { createRequire } from 'node:module'

/** Loads a module of the copy of gRPC that the EventStoreDB client uses, which need not be the copy in our own dependencies. */
export const loadClientGrpc = (subpath = ''): unknown => {
  const clientPath = createRequire(import.meta.url).resolve('@eventstore/db-client')
  return createRequire(clientPath)(`@grpc/grpc-js${subpath}`)
}
