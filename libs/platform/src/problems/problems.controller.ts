import { Controller, Get, Headers, Param, Res } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { Public } from '../auth/decorators.js'
import { Problem } from './problem.js'
import { problemTypes, type ProblemType } from './problem-types.js'

/** The target of a problem's `type`: its meaning, as a page for a browser and as JSON for the rest. */
@ApiTags('definitions')
@Public()
@Controller('problems')
export class ProblemsController {
  @Get()
  @ApiOperation({ summary: 'Types of problems' })
  listProblemTypes() {
    return { items: Object.keys(problemTypes).map(describe), nextCursor: null }
  }

  @Get(':slug')
  @ApiOperation({ summary: 'What a type of problem means; a page for browsers' })
  getProblemType(
    @Param('slug') named: string,
    @Headers('accept') accept: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    const slug = earlierNames[named] ?? named
    if (!isType(slug)) {
      throw new Problem({ type: 'not-found', detail: 'There is no such type of problem.' })
    }
    // The answer may vary by origin already.
    void reply.header('Vary', [reply.getHeader('Vary') ?? [], 'Accept'].flat().join(', '))
    if (!accept?.includes('text/html')) {
      return describe(slug)
    }
    void reply.header('Content-Type', 'text/html; charset=utf-8')
    return problemPage(slug)
  }
}

/** Of release 9db1f1e. */
const earlierNames: Readonly<Record<string, ProblemType>> = { 'still-unfit': 'still-not-recognised' }
const isType = (slug: string): slug is ProblemType => Object.hasOwn(problemTypes, slug)
const describe = (slug: string) => ({ type: `/problems/${slug}`, ...problemTypes[slug as ProblemType] })

/** One type for a browser. Nothing in it comes from a request. */
const problemPage = (slug: ProblemType): string => {
  const { status, title, meaning } = problemTypes[slug]
  const text = meaning
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replace(/`([^`]+)`/g, '<code>$1</code>')
  return [
    '<!doctype html>',
    `<html lang="en"><head><meta charset="utf-8"><title>${title}</title></head>`,
    `<body><h1>${title}</h1><p>${text}</p><p>HTTP status ${status}, <code>/problems/${slug}</code></p></body></html>`,
  ].join('\n')
}
