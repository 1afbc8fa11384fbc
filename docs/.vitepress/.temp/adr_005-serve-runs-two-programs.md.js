import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"005: room-ledger serve runs the service in-process and the sandbox as a child","description":"","frontmatter":{},"headers":[],"relativePath":"adr/005-serve-runs-two-programs.md","filePath":"adr/005-serve-runs-two-programs.md"}',
)
const _sfc_main = { name: 'adr/005-serve-runs-two-programs.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_005-room-ledger-serve-runs-the-service-in-process-and-the-sandbox-as-a-child" tabindex="-1">005: <code>room-ledger serve</code> runs the service in-process and the sandbox as a child <a class="header-anchor" href="#_005-room-ledger-serve-runs-the-service-in-process-and-the-sandbox-as-a-child" aria-label="Permalink to &quot;005: \`room-ledger serve\` runs the service in-process and the sandbox as a child&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>Without any settings, <code>npm start</code> must run both the service and a simulator of the vendor. The service must not know about the simulator, and apps do not import each other.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><p><code>apps/cli</code> starts the sandbox as a child process and gives the service settings that point to it. The CLI then loads the service&#39;s entry point into its own process with a dynamic import. The service remains a separate program, but there is only one process to signal, and the service&#39;s exit code is the command&#39;s exit code. The sandbox exits whenever that process exits, even after a crash.</p><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><p>If <code>LIVE_BASE_URL</code> is set, there is one process and no sandbox. The sandbox saves its rooms in <code>DATA_DIR/sandbox.json</code>, so they survive a restart. No other command loads the service. The other commands use the libraries directly.</p></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/005-serve-runs-two-programs.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _005ServeRunsTwoPrograms = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _005ServeRunsTwoPrograms as default }
