import type { CoverageCause } from '#room'
import { formatNumber, pluralize } from './format.js'

export const coverageTexts = {
  coverage: {
    title: ['Coverage gaps', '记录缺口'],
    description: [
      'When the ledger may have missed callbacks. It cannot see every loss at the vendor or in the network.',
      '账本可能漏收了回调的时段。账本无法发现服务商处或网络中的每一次丢失。',
    ],
    empty: ['No gaps are known.', '没有已知的缺口。'],
    length: ['Length', '时长'],
    showAllTime: ['Include other periods', '包含其他时段'],
    outage: ['Callbacks may be missing right now', '当前可能正在漏收回调'],
    outageSince: (cause: string, since: string) => [`${cause}, since ${since}.`, `${cause}，始于 ${since}。`],
    pastGap: (from: string, to: string) => [`Callbacks may have been missed: ${from} – ${to}.`, `${from} 至 ${to} 可能漏收了回调。`],
    pastGaps: (count: number, from: string, to: string) => [
      `Callbacks may have been missed in ${formatNumber(count)} periods. The latest: ${from} – ${to}.`,
      `有 ${formatNumber(count)} 个时段可能漏收了回调，最近一次为 ${from} 至 ${to}。`,
    ],
    lostRecords: {
      pastGap: (from: string, to: string) => [
        `A restore may have removed entries: ${from} – ${to}.`,
        `恢复备份可能丢失了 ${from} 至 ${to} 的记录。`,
      ],
      pastGaps: (count: number, from: string, to: string) => [
        `Restores may have removed entries in ${formatNumber(count)} periods. The latest: ${from} – ${to}.`,
        `恢复备份可能丢失了 ${formatNumber(count)} 个时段的记录，最近一次为 ${from} 至 ${to}。`,
      ],
    },
    causes: {
      'not-running': ['Service not running', '服务未运行'],
      'not-arriving': ['Callbacks not arriving', '回调未能送达'],
      declared: ['An administrator declared an outage', '管理员登记了故障'],
      rejecting: ['Service rejecting callbacks', '服务拒收了回调'],
      restored: ['A restore from a backup lost this period', '从备份恢复时丢失了记录'],
      'instance-silent': ['An instance stopped reporting', '有实例停止了上报'],
    } satisfies Record<CoverageCause, string[]>,
    steps: {
      title: ['What to do about the last gap', '如何处理最近的缺口'],
      findingsTitle: ['1. See what the checks found', '1. 查看核对结果'],
      found: (count: number) => [
        `${pluralize(count, 'broadcast', 'broadcasts')} of that period still ${count === 1 ? 'has' : 'have'} a start, an end, or an owner change that no callback reported:`,
        `该时段有 ${formatNumber(count)} 场直播的开始、结束或房主变更仍没有回调佐证：`,
      ],
      foundNone: [
        'No start, end, or owner change of that period is known to be missing. The checks may not have reached every room yet.',
        '目前没有发现该时段的直播缺少开始、结束或房主变更的记录。核对可能还没有覆盖所有房间。',
      ],
      invisible: [
        'A check sees only the current state. A broadcast that began and ended within the gap is missing without a trace.',
        '核对只能看到当前状态。在缺口内开始并结束的直播不会留下任何痕迹。',
      ],
      importTitle: ['2. Import the missed callbacks', '2. 导入漏收的回调'],
      importDetail: [
        'If your proxy or backend logged them, save their JSON bodies in callbacks.ndjson, one per line. Save an API key with the admin scope in admin.key, and run this on the service’s machine:',
        '如果代理或后端记录了这些回调，请把 JSON 正文逐行保存到 callbacks.ndjson，把具有 admin 权限的 API 密钥保存到 admin.key，然后在服务所在的机器上运行：',
      ],
      decideTitle: ['3. Resolve the gap, or leave it', '3. 核销或保留缺口'],
      decideDetail: [
        'Resolve it only if your import has filled it, or if it was a false alarm. Otherwise, leave it open, because the doubt is real.',
        '只有导入已补全记录，或确属误报时，才应核销。否则请保留缺口，因为疑点确实存在。',
      ],
    },
    viewGaps: ['View gaps', '查看缺口'],
    resolution: ['Resolution', '核销'],
    resolve: ['Resolve', '核销'],
    resolveAll: (count: number) => [`Resolve all ${formatNumber(count)}`, `核销全部 ${formatNumber(count)} 处`],
    resolveTitle: ['Resolve gaps', '核销缺口'],
    resolveDetail: (from: string, to: string) => [
      `You state that the record is complete from ${from} to ${to}. The gaps within that period then stop marking trails and totals. Auditors still see them, with your name and reason.`,
      `您将声明 ${from} 至 ${to} 的记录是完整的。此后，该时段内的缺口不再标记房主记录和合计。审计人员仍能看到这些缺口，以及您的身份和原因。`,
    ],
    alsoResolves: ['That period also contains these gaps, which are resolved too:', '该时段还包含以下缺口，它们也将被核销：'],
    resolved: ['Resolved', '已核销'],
    resolvedGaps: (count: number) => [
      `An administrator has resolved ${pluralize(count, 'gap', 'gaps')} in this period.`,
      `管理员已核销该时段内的 ${formatNumber(count)} 处缺口。`,
    ],
    viewResolutions: ['See who and why', '查看核销人和原因'],
    coveredSince: (since: string) => [
      `The ledger’s coverage begins on ${since}. Earlier history appears only as far as it was recorded or imported.`,
      `账本的连续记录始于 ${since}。更早的历史只包含已记录或已导入的部分。`,
    ],
    overlapsGap: ['Overlaps a gap', '与记录缺口重叠'],
    withGaps: [
      'Includes a broadcast that overlaps a gap in the record, so the figures may be wrong',
      '包含与记录缺口重叠的直播，数字可能不准确',
    ],
  },
}
