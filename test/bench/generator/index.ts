import type { BenchProcess } from '../child.js'
import type { LoadResult } from './load.js'
import type { LoadJob } from './main.js'

export type { LoadResult } from './load.js'
export type { CallbackSeries } from './series.js'

export interface Generator {
  /** Runs one job at a time. @throws Error describing the first rejected request */
  run(job: LoadJob): Promise<LoadResult>
}

export const startGenerator = (child: BenchProcess): Generator => ({ run: (job) => child.request<LoadResult>(job) })
