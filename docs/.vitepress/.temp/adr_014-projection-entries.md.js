import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"014: Projection entries only repeat what each fact said","description":"","frontmatter":{},"headers":[],"relativePath":"adr/014-projection-entries.md","filePath":"adr/014-projection-entries.md"}',
)
const _sfc_main = { name: 'adr/014-projection-entries.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_014-projection-entries-only-repeat-what-each-fact-said" tabindex="-1">014: Projection entries only repeat what each fact said <a class="header-anchor" href="#_014-projection-entries-only-repeat-what-each-fact-said" aria-label="Permalink to &quot;014: Projection entries only repeat what each fact said&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>A history entry shows values that depend on other facts: its life, the previous value, and whether the change was applied or late. A projection could compute them from state kept per room. However, a late fact can change any of these values, and a projection cannot change an entry that it has already emitted. For example, a late create would leave the previous value missing permanently.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><p>Both projections emit only what the fact itself said, and keep no state. Everything that depends on other facts is computed on read from the room&#39;s entries. Two pure functions in <code>libs/room</code> do this, one for the history and one for the owner trail, and <code>knownAt</code> queries use the same functions. The requester and the reason come from the room&#39;s operations, which the service already has.</p><p>Without state, the projections do not need to be partitioned by room, so EventStoreDB does not load or save a state for each room.</p><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><ul><li>An emitted entry is never wrong. The history and the owner trail cannot disagree, because they use the same order of facts.</li><li>Reading one page of a history also reads the entries around it. <a href="./025-timeline-segments.html">ADR 025</a> limits that to one or two segments.</li><li>A client that reads <code>roomHistory-…</code> directly from EventStoreDB gets values instead of differences, and no requester.</li><li>If a stream contains the same fact twice, because its callback was delivered in two different forms, the second entry does not appear in any response.</li></ul></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/014-projection-entries.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _014ProjectionEntries = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _014ProjectionEntries as default }
