import { ssrRenderAttrs } from 'vue/server-renderer'
import { useSSRContext } from 'vue'
import { _ as _export_sfc } from './plugin-vue_export-helper.1tPrXgE0.js'
const __pageData = JSON.parse(
  '{"title":"019: A failed delivery blocks only its own room","description":"","frontmatter":{},"headers":[],"relativePath":"adr/019-per-room-delivery-order.md","filePath":"adr/019-per-room-delivery-order.md"}',
)
const _sfc_main = { name: 'adr/019-per-room-delivery-order.md' }
function _sfc_ssrRender(_ctx, _push, _parent, _attrs, $props, $setup, $data, $options) {
  _push(
    `<div${ssrRenderAttrs(_attrs)}><h1 id="_019-a-failed-delivery-blocks-only-its-own-room" tabindex="-1">019: A failed delivery blocks only its own room <a class="header-anchor" href="#_019-a-failed-delivery-blocks-only-its-own-room" aria-label="Permalink to &quot;019: A failed delivery blocks only its own room&quot;">​</a></h1><p><strong>Status:</strong> accepted</p><h2 id="context" tabindex="-1">Context <a class="header-anchor" href="#context" aria-label="Permalink to &quot;Context&quot;">​</a></h2><p>Webhook events and forwarded callbacks must be delivered at least once, and in order for each room. A target can fail for one room or for all rooms, stay down for days, or never respond. Several instances of the service can share a store, and any of them can be killed.</p><h2 id="decision" tabindex="-1">Decision <a class="header-anchor" href="#decision" aria-label="Permalink to &quot;Decision&quot;">​</a></h2><p><code>runPusher</code> in <code>libs/feed/src/deliveries/pusher.ts</code> delivers both kinds. Its state is one main position, like that of a <a href="./010-a-feed-without-queues.html">feed consumer</a>, plus a separate position for each blocked room.</p><p>When a delivery fails, its room is blocked and the delivery is retried. The main position moves on, and the room&#39;s events are read again later. At most 100 rooms can be blocked. At that limit, no new events are sent, which keeps the stored state small.</p><p>There is no separate state for a target that is down. All of its rooms are simply blocked, and as soon as one delivery succeeds, all of them are retried.</p><p>Only one instance delivers. While it has work, it saves its position at least every two seconds. Another instance takes over if there is work and nothing has been saved for six seconds. Instances never compare clocks, and an idle instance writes nothing.</p><h2 id="consequences" tabindex="-1">Consequences <a class="header-anchor" href="#consequences" aria-label="Permalink to &quot;Consequences&quot;">​</a></h2><ul><li>After a crash, the deliveries since the last save are repeated. That is up to 100 ms of deliveries normally, or two seconds if 100 rooms are blocked.</li><li>If deliveries fail permanently for 100 rooms, all other rooms wait too, until someone skips an event.</li><li>Webhook secrets are kept in the store, because any instance may have to sign. They never appear in the feed or in exports.</li></ul></div>`,
  )
}
const _sfc_setup = _sfc_main.setup
_sfc_main.setup = (props, ctx) => {
  const ssrContext = useSSRContext()
  ;(ssrContext.modules || (ssrContext.modules = /* @__PURE__ */ new Set())).add('adr/019-per-room-delivery-order.md')
  return _sfc_setup ? _sfc_setup(props, ctx) : void 0
}
const _019PerRoomDeliveryOrder = /* @__PURE__ */ _export_sfc(_sfc_main, [['ssrRender', _sfc_ssrRender]])
export { __pageData, _019PerRoomDeliveryOrder as default }
