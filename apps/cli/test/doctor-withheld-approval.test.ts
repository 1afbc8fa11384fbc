import { describe, expect, it } from 'vitest'
import { createErrorFinding, createOkFinding } from '../src/doctor/finding.js'
import { withholdApproval } from '../src/doctor/withhold-approval.js'

const topics = ['API keys', 'audit key', 'callbacks', 'connection', 'disk space', 'sign-in', 'signing', 'sink', 'store', 'test', 'vendor']
const withDifference = (name: string) => ({ findings: [], differingNames: [name] })

describe("doctor's approval, if a setting may differ from the service's", () => {
  it.each([
    ['LIVE_CALLBACK_TOKEN_FILE', ['callbacks', 'connection']],
    ['LIVE_RECORD_ON_AIR', ['connection']],
    ['PUBLIC_URL', ['connection', 'test']],
    ['https_proxy', ['sign-in', 'vendor']],
    ['EVENT_STORE_URL', ['signing', 'sink', 'store']],
    ['API_KEYS_FILE', ['API keys']],
    ['LOG_LEVEL', []],
    ['PORT', []],
  ])('is withheld only from the checks that use %s', (name, expectedTopics) => {
    const findings = topics.map((topic) => withholdApproval(createOkFinding(topic, 'passed'), withDifference(name)))

    expect(findings.filter(({ verdict }) => verdict === 'note').map(({ topic }) => topic)).toEqual(expectedTopics)
  })

  it('leaves a problem as it is', () => {
    const finding = createErrorFinding('sink', 'cannot be written')

    expect(withholdApproval(finding, withDifference('AUDIT_CHECKPOINT_SINK'))).toEqual(finding)
  })
})
