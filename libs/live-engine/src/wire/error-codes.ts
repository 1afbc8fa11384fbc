/**
 * The reaction that a code of the vendor asks of the caller (trtc 60027, trtc 63398, trtc 34348):
 * `retry` = the outcome is unknown; `throttled` = nothing was done, later it would be; `resign` = the
 * UserSig is too old; `configuration` = no call succeeds until an operator changes something; `refused` = this call never
 * will; `ambiguous` = the vendor's own pages disagree: once more, then it is configuration; `unlisted` = in none of its tables.
 */
export type VendorErrorClass = 'ok' | 'retry' | 'throttled' | 'resign' | 'configuration' | 'refused' | 'ambiguous' | 'unlisted'

const through = (first: number, last: number): readonly number[] => Array.from({ length: last - first + 1 }, (_, i) => first + i)

/** The private codes of the Live engine (trtc 60027, trtc 63401); a later line of `classes` may say better. */
const privateCodes = [
  ...through(100002, 100006),
  ...through(100008, 100011),
  ...through(100015, 100020),
  100026,
  100102,
  ...through(100200, 100206),
  100210,
  100211,
  100251,
  ...through(100300, 100302),
  ...through(100400, 100405),
  ...through(100411, 100421),
  ...through(100500, 100504),
]

const classes: Readonly<Record<Exclude<VendorErrorClass, 'ok' | 'unlisted'>, readonly number[]>> = {
  refused: [60002, 60003, 60009, 60015, 70107, 70402, ...privateCodes],
  retry: [100001, 60008, 60013, 60014, 70169, 70500],
  throttled: [60007, 60011, 60018, 60019, 100012, 100405, 100413, 70050],
  resign: [70001],
  configuration: [
    60006, 60010, 60012, 60016, 60017, 60020, 60021, 60025, 60026, 60027, 60028, 70003, 70009, 70013, 70014, 70016, 70020, 70051, 100007,
    100013,
  ],
  ambiguous: [60004, 60005],
}

const byCode = new Map<number, VendorErrorClass>(
  Object.entries(classes).flatMap(([name, codes]) => codes.map((code) => [code, name as VendorErrorClass])),
)
byCode.set(0, 'ok')

export const classifyErrorCode = (code: number): VendorErrorClass => byCode.get(code) ?? 'unlisted'

/** Codes that the project gives a meaning of its own. */
export const vendorErrorCodes = {
  userSigRefusedTooOften: 70050,
  roomAbsent: 100004,
  roomIdTakenByOperator: 100010,
  createdTooOften: 100012,
  noCallbackConfig: 100301,
  noCallbackToken: 100302,
} as const
