import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"015: Import rules between libraries","description":"","frontmatter":{},"headers":[],"relativePath":"adr/015-import-rules.md","filePath":"adr/015-import-rules.md"}',
)
const _sfc_main = { name: 'adr/015-import-rules.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_015-import-rules-between-libraries" tabindex="-1">015: Import rules between libraries <a class="header-anchor" href="#_015-import-rules-between-libraries" aria-label="Permalink to &quot;015: Import rules between libraries&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>The service and the CLI need the same application logic, for example to record callbacks. Each rule about a room&#39;s stream, its name, or its codes should be defined in one place.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><p><code>libs/ledger</code> is the application layer, and both the service and the CLI use it. <code>.dependency-cruiser.cjs</code> defines which imports are allowed, and <code>npm test</code> enforces the rules. They allow some imports that a stricter layering would forbid:</p><ul><li><strong><code>ledger</code> imports <code>live-engine</code></strong>, not only its types. Running an operation means calling the vendor and interpreting its errors. An interface between the two would have only one implementation.</li><li><strong><code>feed</code> and <code>audit</code> import <code>room</code>.</strong> They filter by room and recognize room streams with <code>parseRoomStreamName</code>. Otherwise, three libraries would each define the stream prefix.</li><li><strong><code>libs/ledger/src/open</code> opens the configured store</strong>, for the service and for every command. Only that directory, and commands that are specific to one store, import the adapters.</li><li><strong><code>formats</code> is a separate library.</strong> <code>platform</code> and <code>live-engine</code> both need its scanner for duplicate JSON keys, and neither may import the other.</li><li><strong><code>outbound</code> is a separate library</strong> for the same reason. <code>platform</code>, <code>feed</code>, and <code>live-engine</code> all send requests through the operator&#39;s proxy.</li><li><strong>Every library except <code>room</code> and <code>client</code> may import <code>async</code></strong>, which has the mutex, backoff, periodic task, and concurrency limiter. It imports nothing, so it adds no dependency to the SDK.</li><li><strong><code>serve</code> loads the service with a dynamic import</strong> (<a href="./005-serve-runs-two-programs.html">ADR 005</a>). No other command does.</li></ul><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><p>A new library needs an entry in the rules. A test adds deliberate violations, so a rule that has stopped matching anything is noticed.</p></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/015-import-rules.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _015ImportRules = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _015ImportRules as default }
