import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"017: A worker thread maintains the read models","description":"","frontmatter":{},"headers":[],"relativePath":"adr/017-read-model-thread.md","filePath":"adr/017-read-model-thread.md"}',
)
const _sfc_main = { name: 'adr/017-read-model-thread.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_017-a-worker-thread-maintains-the-read-models" tabindex="-1">017: A worker thread maintains the read models <a class="header-anchor" href="#_017-a-worker-thread-maintains-the-read-models" aria-label="Permalink to &quot;017: A worker thread maintains the read models&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>The room index and the Merkle tree are computed from the log. On the main thread, that work would take almost half of the CPU time spent on each callback, and a rebuild would delay even <code>/health</code> by half a second.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><p>One worker thread reads the log and maintains <code>DATA_DIR/derived/*.db</code> (<code>apps/service/src/infrastructure/read-side/</code> and <code>libs/index/src/derived</code>). It reads and parses each page of the log once, and passes the page to every projector that is at that position.</p><p>The main thread validates, decides, appends, and responds. It reads the derived files over its own connections, which SQLite&#39;s write-ahead log allows. The threads exchange only status updates and log lines, never events, so a lost message cannot lose data.</p><p>With EventStoreDB, the worker has its own client, and the server runs the projections.</p><p>When the index is built from scratch, the worker writes each room once, on reading its first event, instead of once per event. The checkpoint is written last, and a file without a checkpoint is not trusted.</p><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><ul><li>A crash of the worker does not stop the service. The worker is restarted and resumes from its checkpoints, and <code>/health/ready</code> reports this in the meantime.</li><li>If the worker finds damage in the log, the store shuts down, just as when the main thread finds it.</li><li>Under load, the worker batches events into a few large transactions. It waits up to 100 ms with SQLite, and up to 400 ms with EventStoreDB, where each read also costs server time. A query that must include a certain write waits for its position and flushes the batch.</li><li>A <code>-lock</code> file next to each database keeps other processes out (<code>libs/store/src/sqlite-file</code>). SQLite&#39;s own exclusive lock would also lock out the other thread.</li><li>Most tests run the TypeScript source, which a worker cannot load. They run the same code on the main thread, with the same messages. One test uses the built program and crashes the real worker.</li></ul></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/017-read-model-thread.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _017ReadModelThread = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _017ReadModelThread as default }
