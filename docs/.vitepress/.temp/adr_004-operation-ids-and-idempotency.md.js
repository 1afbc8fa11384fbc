import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"004: The operation ID is derived from the idempotency key","description":"","frontmatter":{},"headers":[],"relativePath":"adr/004-operation-ids-and-idempotency.md","filePath":"adr/004-operation-ids-and-idempotency.md"}',
)
const _sfc_main = { name: 'adr/004-operation-ids-and-idempotency.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_004-the-operation-id-is-derived-from-the-idempotency-key" tabindex="-1">004: The operation ID is derived from the idempotency key <a class="header-anchor" href="#_004-the-operation-id-is-derived-from-the-idempotency-key" aria-label="Permalink to &quot;004: The operation ID is derived from the idempotency key&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>The same <code>Idempotency-Key</code> with the same body must always refer to the same operation. This has to be true on every instance, and after a crash between any two steps.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><p>The operation ID is derived from the credential and the key. A stream named after that ID accepts exactly one claim event, which is appended with the expected revision <code>noStream</code>. The claim&#39;s event ID includes a hash of the request, and the request&#39;s event ID is derived from the operation ID.</p><p>A repeated request therefore finds the claim. If it also finds the operation, it returns that operation. If it does not, the first attempt crashed after the claim, and the repeated request continues from there. Only the attempt that appended the request event calls the vendor.</p><p><code>If-Match</code> is checked after the claim and before the request is recorded. After a 412, nothing has been done, but the key stays bound to that body.</p><p>A claim outlives its operation. If a restore follows the claim in the log, or a retention batch whose cutoff is later than the claim, a missing operation may have been removed. The repeated request then gets 409. Marking each key as used would be exact, but would cost every command another write.</p><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><p>A key has no time limit, and costs one small event. A key whose first attempt recorded nothing can get that 409 too.</p></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/004-operation-ids-and-idempotency.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _004OperationIdsAndIdempotency = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _004OperationIdsAndIdempotency as default }
