/** The base URL of the vendor's REST API in each region. */
export const vendorUrlsByRegion: ReadonlyMap<string, string> = new Map([
  ['china', 'https://console.tim.qq.com'],
  ['singapore', 'https://adminapisgp.im.qcloud.com'],
  ['usa', 'https://adminapiusa.im.qcloud.com'],
  ['jakarta', 'https://adminapiidn.im.qcloud.com'],
])
