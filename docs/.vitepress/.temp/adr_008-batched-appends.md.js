import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"008: On EventStoreDB, each process sends all appends over one gRPC call","description":"","frontmatter":{},"headers":[],"relativePath":"adr/008-batched-appends.md","filePath":"adr/008-batched-appends.md"}',
)
const _sfc_main = { name: 'adr/008-batched-appends.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_008-on-eventstoredb-each-process-sends-all-appends-over-one-grpc-call" tabindex="-1">008: On EventStoreDB, each process sends all appends over one gRPC call <a class="header-anchor" href="#_008-on-eventstoredb-each-process-sends-all-appends-over-one-grpc-call" aria-label="Permalink to &quot;008: On EventStoreDB, each process sends all appends over one gRPC call&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>When it is given credentials, the official client makes a separate gRPC call for each append. That costs 0.6 ms of client CPU time, compared with 0.16 ms on a call that stays open (measured with EventStoreDB 23.10 and 64 concurrent appends).</p><p>The client can share a call too, but it tracks pending appends in one process-wide map. When one client&#39;s call breaks, the pending appends of all clients are rejected. If a response to one of them arrives afterward, the process crashes.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><ul><li><code>libs/store/src/eventstoredb/batch-append.ts</code> opens the call itself, using the client&#39;s connection, credentials, messages, and errors. It tracks pending appends separately for each call. A test reproduces the client&#39;s bug and shows that two of our stores survive it.</li><li>No deadline is sent, because the server would compare a time from our clock with its own clock. After 5 s without a response, the outcome is unknown. The store abandons the unresponsive call and retries the append on a new one, with the same event IDs and expected revision.</li><li>All subscribers in a process share one reader, which polls the log ten times per second while the log is growing. While the log is idle, a one-time subscription signals the next event without decoding it. A permanent subscription would be dropped under load, because the server buffers only 32 events for it.</li></ul><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><p>Both the append call and the shared reader depend on private parts of the client. The client&#39;s version is the last one published under its package name, and <code>package.json</code> pins it exactly. The tests against the protocol double and a real server would catch any change.</p></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/008-batched-appends.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _008BatchedAppends = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _008BatchedAppends as default }
