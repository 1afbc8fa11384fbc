import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"022: Nest modules with an explicit lifecycle","description":"","frontmatter":{},"headers":[],"relativePath":"adr/022-nest-modules-and-lifecycle.md","filePath":"adr/022-nest-modules-and-lifecycle.md"}',
)
const _sfc_main = { name: 'adr/022-nest-modules-and-lifecycle.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_022-nest-modules-with-an-explicit-lifecycle" tabindex="-1">022: Nest modules with an explicit lifecycle <a class="header-anchor" href="#_022-nest-modules-with-an-explicit-lifecycle" aria-label="Permalink to &quot;022: Nest modules with an explicit lifecycle&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>A Nest developer should find the commands, the webhook, and the queries where Nest applications usually have them. A few of Nest&#39;s defaults conflict with what the service promises.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><p>Each feature is a module that owns its providers. Libraries do not import Nest, so modules expose them through factory providers and <code>Symbol</code> tokens. The service departs from the defaults in these ways:</p><ul><li><strong>Authentication uses Fastify hooks, not guards.</strong> Guards run after the body has been read, and the service must reject an unknown sender before that.</li><li><strong><code>LifecycleService</code> lists the startup and shutdown steps.</strong> With module hooks, their order would follow from the import graph. Here it matters: interrupted erasures finish before the first API request, and the final checkpoint is signed after the last write. <code>onModuleInit</code> is used only to declare gauges.</li><li><strong>The store is opened before Nest starts.</strong> The worker thread then starts while the main thread loads the framework.</li><li><strong>The port, and the services that accept callbacks, also exist before Nest starts.</strong> See <a href="./026-callback-inbox.html">ADR 026</a>.</li><li><strong>Domain events do not use <code>EventBus</code>, sagas, or <code>AggregateRoot</code>.</strong> An in-process event is lost in a crash, so events travel only through the durable log.</li><li><strong>Caches observe <code>store.invalidation</code></strong>, usually through <code>StreamCache</code>. The store and the projectors send the signal, so the erasure module does not need to know the caches.</li><li><strong>Code logs through a pino logger, injected as <code>LOGGER</code>.</strong> Nest&#39;s static logger is shared by all applications in a process, and the libraries cannot import it.</li></ul><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><p>A new background job needs a line in <code>LifecycleService</code> to start it and one to stop it. A new cache that can hold personal data must register itself.</p></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/022-nest-modules-and-lifecycle.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _022NestModulesAndLifecycle = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _022NestModulesAndLifecycle as default }
