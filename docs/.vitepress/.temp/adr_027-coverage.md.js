import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"027: Coverage is a signed statement outside the Merkle tree","description":"","frontmatter":{},"headers":[],"relativePath":"adr/027-coverage.md","filePath":"adr/027-coverage.md"}',
)
const _sfc_main = { name: 'adr/027-coverage.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_027-coverage-is-a-signed-statement-outside-the-merkle-tree" tabindex="-1">027: Coverage is a signed statement outside the Merkle tree <a class="header-anchor" href="#_027-coverage-is-a-signed-statement-outside-the-merkle-tree" aria-label="Permalink to &quot;027: Coverage is a signed statement outside the Merkle tree&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>Two missed callbacks can cancel each other out, and leave a trail that looks continuous. Only the ledger can know that it was not listening.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><p>Each instance reports its <em>runs</em>, the periods in which its port was open, and the oldest callback in its inbox. One pure function, <code>libs/room/src/coverage.ts</code>, derives <a href="./../reference/coverage.html">the gaps</a> on read, so an instance that returns can close a gap.</p><ul><li><strong>A run is first written to <code>DATA_DIR/instance.json</code>.</strong> That works without the store, and dates a crash to within seconds. The file also remembers the last report, so a store that lacks this report is known to have been restored.</li><li><strong>Starts and stops go to the stream <code>coverage</code>, and heartbeats to <code>instances</code>.</strong> Startup reads the first in full, but only the end of the second. Queries use the gaps in memory.</li><li><strong>A heartbeat is written every 50 s, also on SQLite.</strong> It dates a backup to within a minute. A shorter interval would grow the store, so a job that needs a fresh report asks for one.</li><li><strong>Neither stream is in the Merkle tree.</strong> A new stream in the tree would stop older instances during a rolling upgrade, and rule out a rollback. An export signs the gaps of its period instead.</li></ul><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><p>Whoever can write to the store can alter coverage without breaking a proof. An idle ledger grows by up to 1 MB a day for each instance.</p></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/027-coverage.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _027Coverage = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _027Coverage as default }
