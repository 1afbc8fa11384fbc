import ts from 'typescript'
import { describe, expect, it } from 'vitest'
import { validateProjection, projectionDefinitions } from '#store/projections'

const createValidationCall = (source: string) => () => validateProjection({ name: 'p', version: 1, emits: true, source })

describe('validateProjection', () => {
  it('accepts the built-in projections, and reports that they handle room events', () => {
    for (const definition of projectionDefinitions) {
      const { category, types } = validateProjection(definition)
      expect([category, types?.has('RoomDestroyed'), types?.has('RequestAccepted')]).toEqual(['room', true, false])
    }
  })

  it.each([
    ['does not compile', "fromCategory('room').when({", /Projection p: SyntaxError/],
    ['calls an unknown function', "fromKitchen('room').when({})", /Projection p: .*fromKitchen/],
    ['throws at the top level', "throw new Error('no')", /Projection p: Error: no/],
    ['reads no category', '(() => {})()', /Projection p: .*must call fromCategory/],
    ['never terminates', 'for (;;);', /Projection p: .*timed out/],
    ['reads the whole log', 'fromAll().when({ A: () => {} })', /Projection p: .*fromAll is not defined/],
    ['keeps state', "fromCategory('a').when({ $init: () => ({}), A: () => {} })", /Projection p: .*\$init is not supported/],
    ['reads two categories', "fromCategory('a', 'b').when({ A: () => {} })", /Projection p: .*one category/],
  ])('rejects a projection that %s, and names it in the error', (_, source, message) => {
    expect(createValidationCall(source)).toThrow(message)
  })
})

/** Lists the features in `source` that EventStoreDB 22.10 is known to lack, or that are too new to rely on there. */
const findUnsupportedFeatures = (source: string): string[] => {
  const features: string[] = []
  const unsupportedMethods = new Set([
    'replaceAll',
    'matchAll',
    'structuredClone',
    'findLast',
    'findLastIndex',
    'toSorted',
    'toReversed',
    'with',
    'hasOwn',
    'groupBy',
  ])
  const visit = (node: ts.Node): void => {
    if (ts.isClassLike(node)) {
      features.push('class')
    }
    if (ts.isNewExpression(node) && node.expression.getText() !== 'Error') {
      features.push(`new ${node.expression.getText()}`)
    }
    if (ts.isRegularExpressionLiteral(node) && /\(\?<|\\p\{|\/[a-z]*[sdvy][a-z]*$/.test(node.text)) {
      features.push(node.text)
    }
    if (ts.isPropertyAccessExpression(node) && unsupportedMethods.has(node.name.text)) {
      features.push(node.name.text)
    }
    if (ts.isPrivateIdentifier(node) || ts.isAwaitExpression(node) || ts.isYieldExpression(node)) {
      features.push(ts.SyntaxKind[node.kind])
    }
    if (ts.isBinaryExpression(node) && /^(\?\?|\|\||&&)=$/.test(node.operatorToken.getText())) {
      features.push(node.operatorToken.getText())
    }
    if (ts.isIdentifier(node) && ['Date', 'Promise', 'Intl', 'Symbol', 'Proxy', 'WeakRef', 'eval'].includes(node.text)) {
      features.push(node.text)
    }
    if (ts.isCallExpression(node) && node.getText().startsWith('Math.random')) {
      features.push('Math.random')
    }
    ts.forEachChild(node, visit)
  }
  visit(ts.createSourceFile('p.js', source, ts.ScriptTarget.Latest, true))
  return features
}

describe('the check for JavaScript compatibility with EventStoreDB 22.10', () => {
  it.each(projectionDefinitions.map((definition) => [definition.name, definition.source]))(
    'finds no unsupported features in %s',
    (_, source) => {
      expect(findUnsupportedFeatures(source)).toEqual([])
    },
  )

  it('detects unsupported features', () => {
    expect(findUnsupportedFeatures('class A {}; new A(); a.replaceAll(/(?<n>x)/, b); a ??= new Date(); Math.random()')).toEqual([
      'class',
      'new A',
      'replaceAll',
      '/(?<n>x)/',
      '??=',
      'new Date',
      'Date',
      'Math.random',
    ])
  })
})
