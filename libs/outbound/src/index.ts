// Routes outbound HTTP requests through the operator's proxy. This library depends on undici, which is slow to load. Import it lazily from
// code that may never send a request.
export { configureGlobalFetch, createDispatcher } from './dispatcher.js'
export { findUnknownAuthority, inspectCertificate } from './inspect-certificate.js'
export { createNodeAgentOptions } from './node-agent.js'
export { probeTunnel } from './probe-tunnel.js'
export { findInvalidNoProxyEntries, selectProxy, toGrpcNoProxy } from './select-proxy.js'
export type { ProxySettings } from './settings/index.js'
