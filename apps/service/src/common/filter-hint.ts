export interface FilterHint {
  /** Present if nothing matched, and a filter seems to list several IDs in one value. */
  readonly hint?: string
}

type IdFilters = Readonly<Partial<Record<'owner' | 'roomId', string | readonly string[] | undefined>>>

/** Dashboards send several IDs as `a,b` or `{a,b}`. Such a value cannot be split or rejected, because an ID may contain a comma. */
export const explainEmptyResult = (filters: IdFilters, isEmpty: boolean): FilterHint => {
  const name = (['owner', 'roomId'] as const).find((filter) => [filters[filter] ?? []].flat().some((value) => value.includes(',')))
  if (!isEmpty || name === undefined) {
    return {}
  }
  return { hint: `A comma in ${name} is read as part of one ID. To match several IDs, repeat the parameter: ${name}=a&${name}=b.` }
}
