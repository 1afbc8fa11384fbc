import { Link } from '@tanstack/react-router'
import { api } from '../api/client.js'
import { Badge } from '../components/inline.js'
import { Page, QueryResult, Section } from '../components/page.js'
import { usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { omitManualPaths } from '../texts/format.js'
import { checklistTexts } from '../texts/production-checklist.js'

/** Shows the production readiness checklist, with open items first. */
export const ProductionChecklistPage = () => {
  const { production } = useUiStrings()
  const texts = usePageStrings(checklistTexts)
  const status = api.useQuery('get', '/v1/status')
  return (
    <Page title={production.title} description={<Link to="/health">{texts.back}</Link>}>
      <QueryResult query={status}>
        {({ checklist }) => (
          <Section title={texts.remaining(checklist.filter(({ ok }) => !ok).length)}>
            <ul className="items checklist">
              {checklist
                .toSorted((a, b) => Number(a.ok) - Number(b.ok))
                .map(({ id, ok, isUrgent, detail }) => (
                  <li key={id}>
                    {ok ? (
                      <Badge tone="good">{texts.done}</Badge>
                    ) : (
                      <Badge tone={isUrgent ? 'bad' : 'warn'}>{isUrgent ? texts.urgent : texts.todo}</Badge>
                    )}
                    <p>
                      <strong>{production.checks[id] ?? id}</strong>
                      {!ok && <span className="line quiet">{texts.details[id] ?? omitManualPaths(detail ?? '')}</span>}
                    </p>
                  </li>
                ))}
            </ul>
          </Section>
        )}
      </QueryResult>
      <Section title={texts.manualTitle} description={texts.manualDetail}>
        <ul className="items checklist">
          {Object.values(texts.manualChecks).map(({ title, detail }) => (
            <li key={title}>
              <Badge>{texts.manual}</Badge>
              <p>
                <strong>{title}</strong>
                <span className="line quiet">{detail}</span>
              </p>
            </li>
          ))}
        </ul>
      </Section>
    </Page>
  )
}
