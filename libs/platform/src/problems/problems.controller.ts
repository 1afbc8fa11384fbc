import { Controller, Get, Headers, Param, Res } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { Public } from '../routes/decorators.js'
import { Problem } from './problem.js'
import { problemTypes, type ProblemType } from './problem-types.js'

/** Serves the page that a problem's `type` URL points to. Browsers get the explanation as HTML, and other clients get it as JSON. */
@ApiTags('definitions')
@Public()
@Controller('problems')
export class ProblemsController {
  @Get()
  @ApiOperation({ summary: 'List problem types' })
  listProblemTypes() {
    return { items: Object.keys(problemTypes).map(describeProblemType), nextCursor: null }
  }

  @Get(':slug')
  @ApiOperation({ summary: 'Get the explanation of a problem type, as JSON or HTML' })
  getProblemType(
    @Param('slug') slug: string,
    @Headers('accept') accept: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    if (!isProblemType(slug)) {
      throw new Problem({ type: 'not-found', detail: 'Unknown problem type. GET /problems lists all types.' })
    }
    // CORS may already have set `Vary: Origin`.
    void reply.header('Vary', [reply.getHeader('Vary') ?? [], 'Accept'].flat().join(', '))
    if (!accept?.includes('text/html')) {
      return describeProblemType(slug)
    }
    void reply.header('Content-Type', 'text/html; charset=utf-8')
    return renderProblemPage(slug)
  }
}

const isProblemType = (slug: string): slug is ProblemType => Object.hasOwn(problemTypes, slug)
const describeProblemType = (slug: string) => ({ type: `/problems/${slug}`, ...problemTypes[slug as ProblemType] })

/** Renders the HTML page for a problem type. The page contains no request data, so minimal escaping is enough. */
const renderProblemPage = (slug: ProblemType): string => {
  const { status, title, meaning } = problemTypes[slug]
  const meaningHtml = meaning
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replace(/`([^`]+)`/g, '<code>$1</code>')
  return [
    '<!doctype html>',
    `<html lang="en"><head><meta charset="utf-8"><title>${title}</title></head>`,
    `<body><h1>${title}</h1><p>${meaningHtml}</p><p>HTTP status ${status}, <code>/problems/${slug}</code></p></body></html>`,
  ].join('\n')
}
