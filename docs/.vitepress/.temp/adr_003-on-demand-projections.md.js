import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"003: On SQLite, projections run on demand","description":"","frontmatter":{},"headers":[],"relativePath":"adr/003-on-demand-projections.md","filePath":"adr/003-on-demand-projections.md"}',
)
const _sfc_main = { name: 'adr/003-on-demand-projections.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_003-on-sqlite-projections-run-on-demand" tabindex="-1">003: On SQLite, projections run on demand <a class="header-anchor" href="#_003-on-sqlite-projections-run-on-demand" aria-label="Permalink to &quot;003: On SQLite, projections run on demand&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>On EventStoreDB, the server runs the <code>room-history</code> and <code>owner-trail</code> projections over the whole log and stores their output. SQLite has no projections. A background projector that did the same would account for a third of all log processing, and readers would have to wait for it to catch up.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><p>The service runs the same projection source when a room&#39;s history or owner trail is requested (<code>libs/store/src/projections/embedded.ts</code>). Each entry depends on a single event, so the service projects only the events that the page needs.</p><p>The engine (<code>libs/store/src/projections/compile.ts</code>) supports only the part of EventStoreDB&#39;s projection language that the two projections use: one category, one handler per event type, <code>emit</code>, and no state. Tests compare it with an engine for the full language, and with a real server if one is available.</p><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><ul><li>On SQLite, a history never lags and there is nothing to rebuild. <code>GET /v1/projections</code>, the <code>projections</code> commands, and the metrics always report that the projections are caught up.</li><li>The store&#39;s file contains only recorded events, one per row. The room index and the Merkle tree are in <code>DATA_DIR/derived</code>. They are safe to delete, because the next startup rebuilds them.</li></ul></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/003-on-demand-projections.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _003OnDemandProjections = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _003OnDemandProjections as default }
