/**
 * How a caller should handle a vendor error code (see https://trtc.io/document/60027, https://trtc.io/document/63398,
 * https://trtc.io/document/34348):
 * - `retry`: the outcome is unknown.
 * - `throttled`: nothing was done, and a later attempt may succeed.
 * - `resign`: the UserSig has expired, so sign a new one.
 * - `configuration`: no call will succeed until an operator fixes the configuration.
 * - `refused`: this call will never succeed.
 * - `ambiguous`: the vendor's pages disagree. Retry once, then treat it as a configuration error.
 * - `unlisted`: the vendor does not document the code.
 */
export type VendorErrorCategory = 'ok' | 'retry' | 'throttled' | 'resign' | 'configuration' | 'refused' | 'ambiguous' | 'unlisted'

const range = (first: number, last: number): readonly number[] => Array.from({ length: last - first + 1 }, (_, i) => first + i)

/**
 * The error codes specific to the vendor's Live engine (see https://trtc.io/document/60027, https://trtc.io/document/63401). Their category
 * is `refused`, unless `codesByClass` also lists them under another category.
 */
const liveEngineCodes = [
  ...range(100002, 100006),
  ...range(100008, 100011),
  ...range(100015, 100020),
  100026,
  100102,
  ...range(100200, 100206),
  100210,
  100211,
  100251,
  ...range(100300, 100302),
  ...range(100400, 100405),
  ...range(100411, 100421),
  ...range(100500, 100504),
]

const codesByClass: Readonly<Record<Exclude<VendorErrorCategory, 'ok' | 'unlisted'>, readonly number[]>> = {
  refused: [60002, 60003, 60009, 60015, 70107, 70402, ...liveEngineCodes],
  retry: [100001, 60008, 60013, 60014, 70169, 70500],
  throttled: [60007, 60011, 60018, 60019, 100012, 100405, 100413, 70050],
  resign: [70001],
  configuration: [
    60006, 60010, 60012, 60016, 60017, 60020, 60021, 60025, 60026, 60027, 60028, 70003, 70009, 70013, 70014, 70016, 70020, 70051, 100007,
    100013,
  ],
  ambiguous: [60004, 60005],
}

const classByCode = new Map<number, VendorErrorCategory>(
  Object.entries(codesByClass).flatMap(([name, codes]) => codes.map((code) => [code, name as VendorErrorCategory])),
)
classByCode.set(0, 'ok')

export const throttledErrorCodes = codesByClass.throttled

export const classifyErrorCode = (code: number): VendorErrorCategory => classByCode.get(code) ?? 'unlisted'

/** The error codes that get special handling. */
export const vendorErrorCodes = {
  userSigRefusedTooOften: 70050,
  roomAbsent: 100004,
  roomIdTakenByOperator: 100010,
  createdTooOften: 100012,
  noCallbackConfig: 100301,
  noCallbackToken: 100302,
} as const
