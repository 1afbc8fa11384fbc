import { registerLabeledGauge } from '#platform'

/**
 * Declares a gauge with one label.
 * @param read Returns pairs of label value and gauge value. A pair whose gauge value is undefined is omitted.
 */
export const registerSingleLabelGauge = (
  name: string,
  help: string,
  label: string,
  read: () => Promise<readonly (readonly [string, number | undefined])[]>,
): void => {
  registerLabeledGauge(name, help, [label], async () =>
    (await read()).flatMap(([key, value]) => (value === undefined ? [] : { labels: { [label]: key }, value })),
  )
}
