import type { Metric } from './compare.js'

/** Returns the type of each metric and the labels that appear in its samples. */
export const parseMetrics = (text: string): Readonly<Record<string, Metric>> =>
  Object.fromEntries(
    [...text.matchAll(/^# TYPE (\S+) (\w+)$/gm)].map(([, name, type]) => {
      const samples = [...text.matchAll(new RegExp(`^${name}(?:_bucket|_sum|_count)?\\{(.*)\\} `, 'gm'))]
      const labels = samples.flatMap(([, labelList]) => [...labelList!.matchAll(/(\w+)="/g)].map(([, label]) => label!))
      return [name, { type: type!, labels: [...new Set(labels)].toSorted() }]
    }),
  )
