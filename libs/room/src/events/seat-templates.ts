/** The seat templates in the vendor's documentation. */
const documentedTemplates = [
  'VideoDynamicGrid9Seats',
  'VideoDynamicFloat7Seats',
  'VideoFixedGrid9Seats',
  'VideoFixedFloat7Seats',
  'VideoLandscape4Seat',
  'AudioSalon',
  'Karaoke',
]

/** The documentation varies the case, and writes both `Seat` and `Seats`. */
const normalize = (template: string): string => template.toLowerCase().replaceAll(/[^a-z\d]|s$/g, '')

const knownTemplates = new Set(documentedTemplates.map(normalize))

/** True if the names certainly mean different templates. An unknown name may be another spelling of any template. */
export const areDifferentSeatTemplates = (a: string | undefined, b: string | undefined): boolean => {
  const [first, second] = [normalize(a ?? ''), normalize(b ?? '')]
  return first !== second && knownTemplates.has(first) && knownTemplates.has(second)
}
