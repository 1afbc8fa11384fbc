/**
 * The vendor's limits. String lengths are in UTF-8 bytes, not characters. Sources in the vendor's documentation:
 * https://www.tencentcloud.com/document/product/647/63401 (room creation), https://cloud.tencent.com/document/product/647/110037 (updates),
 * https://trtc.io/document/64375 (metadata), https://www.tencentcloud.com/document/product/1071/76881 (admins),
 * https://www.tencentcloud.com/document/product/1071/76888 (room list), and https://www.tencentcloud.com/document/product/647/69528
 * (callback token).
 */
export const vendorLimits = {
  roomIdBytes: 48,
  roomNameBytes: 100,
  coverUrlBytes: 200,
  noticeBytes: 100,
  categoryItems: 3,
  metadataKeys: 10,
  metadataKeyBytes: 50,
  /** The vendor documents the metadata limits as "2 K" and "16 K". We assume that K is 1024 bytes, so that no valid value is rejected. */
  metadataValueBytes: 2048,
  metadataTotalBytes: 16_384,
  admins: 5,
  roomListCount: 20,
  callbackTokenBytes: 128,
} as const

/** Returns a string's length in UTF-8 bytes, which is how the vendor measures it. */
export const byteLength = (text: string): number => Buffer.byteLength(text, 'utf8')

export const fitsByteLimit = (text: string, limit: number): boolean => byteLength(text) <= limit
