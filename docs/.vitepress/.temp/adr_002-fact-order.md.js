import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"002: Facts are ordered by when they happened","description":"","frontmatter":{},"headers":[],"relativePath":"adr/002-fact-order.md","filePath":"adr/002-fact-order.md"}',
)
const _sfc_main = { name: 'adr/002-fact-order.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_002-facts-are-ordered-by-when-they-happened" tabindex="-1">002: Facts are ordered by when they happened <a class="header-anchor" href="#_002-facts-are-ordered-by-when-they-happened" aria-label="Permalink to &quot;002: Facts are ordered by when they happened&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>The vendor does not guarantee the order or the delivery of callbacks, and it provides no event ID. A callback can arrive late, twice, or not at all.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><p>A room&#39;s state is a function of the <em>set</em> of its facts. The facts are sorted by <code>occurredAt</code>, cause rank, and event ID, and are then folded in one pass (<code>libs/room/src/timeline.ts</code>). That pass also divides them into lives.</p><p>Usually a new fact is newer than all the others, and it is folded incrementally. Any other fact causes a full fold. Both paths use the same function, <code>createNextTimelineEntry</code>, to assign a fact to a life. A destroy that proves a life whose create was lost (<code>libs/room/src/lost-lives.ts</code>) also moves earlier facts, so it always causes a full fold. A property test compares both paths with an independent reference implementation of the rules.</p><p>The <code>lastInfo</code> in a destroy callback is treated as the vendor&#39;s final report of the room&#39;s attributes and owner, so it compensates for a missed update. See <a href="./013-time-bounds.html">ADR 013</a>.</p><p>When a reconciliation check finds that a room is gone, it records <code>RoomDestroyed</code> with <code>cause: null</code>. If the destroy callback arrives afterward, it adds the cause and the statistics, regardless of which clock was ahead.</p><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><p>A life&#39;s number can change when an older create or destroy arrives. Stored events keep the number that they were recorded with, which shows what was known at the time. The API computes the current number on each read (<a href="./014-projection-entries.html">ADR 014</a>).</p></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/002-fact-order.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _002FactOrder = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _002FactOrder as default }
