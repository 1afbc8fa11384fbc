// Routes outbound HTTP requests through the operator's proxy. This library loads undici, which is slow, so code that may never send a
// request imports it on demand.
export { createDispatcher, useProxyForFetch, type ProxySettings } from './dispatcher.js'
export { createNodeAgentOptions } from './node-agent.js'
