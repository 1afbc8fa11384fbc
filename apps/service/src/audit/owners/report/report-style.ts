/**
 * Returns the report's CSS for desktop, mobile, and A4 print. Each printed page shows the page number and the verification code.
 * @param verificationCode Inserted without escaping, so it must contain only letters, digits, and hyphens.
 */
export const buildStylesheet = (verificationCode: string): string => `
@page { size: A4; margin: 14mm 14mm 16mm; font: 8pt system-ui, sans-serif; color: #4a5561; @bottom-left { content: "Verification code ${verificationCode}" } @bottom-right { content: "Page " counter(page) " of " counter(pages) } }
* { box-sizing: border-box }
body { font: 14px/1.45 system-ui, sans-serif; color: #16202b; background: #fff; max-width: 60rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere }
header { border-bottom: 2px solid; margin-bottom: 1em }
header p { margin: 0; color: #4a5561 }
h1 { margin: 0 0 .3em; font-size: 1.7em; line-height: 1.2 }
h2 { font-size: 1.1em; margin: 1.2em 0 .3em }
p { margin: .5em 0 }
dl { margin: 0; display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 25em), 1fr)); gap: .3em 2em }
dl div { display: grid; grid-template-columns: 8em 1fr }
dt, small { color: #4a5561 }
dd { margin: 0 }
small { display: block; font-size: .88em; font-weight: 400 }
.verdict { border-left: 4px solid #2c7a4b; background: #eef7f1; padding: .5em .9em; margin: 1em 0; font-weight: 600 }
.broken { border-color: #b3261e; background: #fcefee }
table { border-collapse: collapse; width: 100%; table-layout: fixed }
th:nth-child(1) { width: 15% } th:nth-child(2) { width: 32% } th:nth-child(3) { width: 24% }
th, td { text-align: left; vertical-align: top; border-bottom: 1px solid #cfd6dd; padding: .45em .7em .45em 0 }
td:last-child { padding-right: 0 }
thead th { color: #4a5561; font-weight: 400; border-color: #16202b }
tr { break-inside: avoid }
[scope=rowgroup] { break-after: avoid }
time { white-space: nowrap }
mark { background: none; color: #b3261e; font-weight: 600 }
code, pre { font: .85em/1.45 ui-monospace, monospace }
small code { font-size: .86em }
pre { background: #f3f5f7; padding: .6em .8em; margin: .4em 0; white-space: pre-wrap }
section { break-inside: avoid; font-size: .92em }
@media (max-width: 40rem) { thead { position: absolute; clip-path: inset(50%) } tbody th:nth-child(1) { width: auto } tr, th, td { display: block } tr { border-bottom: 1px solid #16202b; padding: .6em 0 } th, td { border: 0; padding: .15em 0 } td:last-child:not(:empty)::before { content: 'recorded ' } }
@media print { body { margin: 0; padding: 0; max-width: none; font-size: 9pt } .verdict, pre { print-color-adjust: exact } }
`
