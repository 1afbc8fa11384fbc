// Nest providers whose wiring the compiler checks. Only Nest's types are imported, so startup code can use the tokens.
import type { FactoryProvider } from '@nestjs/common'

declare const valueType: unique symbol

/** An injection token for a value that has no class. It is a plain symbol at run time. */
export type Token<Value> = symbol & { readonly [valueType]: Value }

type TokenOrClass<Value> = Token<Value> | (abstract new (...args: never[]) => Value)

type Injected<Tokens> = { readonly [Name in keyof Tokens]: Tokens[Name] extends TokenOrClass<infer Value> ? Value : never }

export const createToken = <Value>(name: string): Token<Value> => Symbol(name) as Token<Value>

/**
 * Returns a factory provider for `token`. `create` receives each dependency under its name, with the type of its token.
 * @example provide(PAGE_CACHE, { store: EVENT_STORE }, ({ store }) => createPageCache(store.invalidation))
 */
export const provide = <Value, Tokens extends Record<string, TokenOrClass<unknown>>>(
  token: TokenOrClass<Value>,
  dependencies: Tokens,
  create: (dependencies: Injected<Tokens>) => NoInfer<Value | Promise<Value>>,
): FactoryProvider<Value> => ({
  provide: token,
  inject: Object.values(dependencies),
  useFactory: (...values: unknown[]) =>
    create(Object.fromEntries(Object.keys(dependencies).map((name, index) => [name, values[index]])) as Injected<Tokens>),
})
