import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"Run with systemd","description":"","frontmatter":{},"headers":[],"relativePath":"how-to/run-with-systemd.md","filePath":"how-to/run-with-systemd.md"}',
)
const _sfc_main = { name: 'how-to/run-with-systemd.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="run-with-systemd" tabindex="-1">Run with systemd <a class="header-anchor" href="#run-with-systemd" aria-label="Permalink to &quot;Run with systemd&quot;">​</a></h1><p><a href="./go-to-production.html">Go to production</a> explains how to install and <a href="./go-to-production.html#run-with-systemd">operate</a> the systemd units.</p></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('how-to/run-with-systemd.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const runWithSystemd = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, runWithSystemd as default }
