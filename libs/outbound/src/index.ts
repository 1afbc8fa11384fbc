// Routes outbound HTTP requests through the operator's proxy. This library depends on undici, which is slow to load. Import it lazily from
// code that may never send a request.
export { createDispatcher, setGlobalFetchProxy, type ProxySettings } from './dispatcher.js'
export { createNodeAgentOptions } from './node-agent.js'
