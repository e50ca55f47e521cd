// over_http.mjs - /mcp of `strata serve` before both SDK clients and the conformance suite, with nothing between:
//   node over_http.mjs MODULES STRATA
import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const [modules, strata] = process.argv.slice(2)
const require = createRequire(join(modules, 'node_modules', 'x.js'))
const load = (name) => import(pathToFileURL(require.resolve(name)).href)
const { Client: OldClient } = await load('@modelcontextprotocol/sdk/client/index.js')
const { StreamableHTTPClientTransport: OldTransport } = await load('@modelcontextprotocol/sdk/client/streamableHttp.js')
const { Client, StreamableHTTPClientTransport } = await load('@modelcontextprotocol/client')

const work = mkdtempSync(join(tmpdir(), 'strata-http-'))
const place = { cwd: work, env: { PATH: process.env.PATH, HOME: work, STRATA: strata }, encoding: 'utf8' }
execFileSync(strata, ['init', '--new'], { ...place, stdio: 'pipe' })
const secret = execFileSync('script', ['-qec', '"$STRATA" access grant ci --tasks -q', '/dev/null'], place).trim()

const server = spawn(strata, ['serve', '--json', '-q', '--port', '0'], { ...place, stdio: ['ignore', 'pipe', 'inherit'] })
process.on('exit', () => {
  server.kill('SIGKILL')
  rmSync(work, { recursive: true, force: true, maxRetries: 5 })
})
const url = new URL('/mcp', JSON.parse((await once(server.stdout, 'data'))[0]).data.url)

// --- the clients; they check each result against its output schema -------------------------------

async function connect(kind) {
  const info = { name: 'judge', version: '1' }
  const options = { requestInit: { headers: { Authorization: `Bearer ${secret}` } } }
  const client = kind === 'sdk-1' ? new OldClient(info) : new Client(info, { versionNegotiation: { mode: kind } })
  await client.connect(new (kind === 'sdk-1' ? OldTransport : StreamableHTTPClientTransport)(url, options))
  return client
}

for (const kind of ['sdk-1', 'legacy', 'auto', { pin: '2026-07-28' }]) {
  const key = JSON.stringify(kind).replace(/\W/g, '')
  const client = await connect(kind)
  const call = async (name, args) => (await client.callTool({ name, arguments: args })).structuredContent

  assert.equal((await client.listTools()).tools.length, 11)
  assert.match((await call('prime', {})).answer, /you are ci/)
  const { id } = await call('add', { title: 'build' })
  assert.equal((await call('next', {})).id, id)
  assert.equal((await call('once_begin', { key, what: 'mail' })).go, true)
  assert.match((await call('once_report', { key, outcome: 'done' })).answer, /done/)
  assert.equal((await call('once_begin', { key, what: 'mail' })).go, false)
  assert.match((await call('update', { id, action: 'done', text: 'built' })).answer, /done/)
  assert.match((await call('next', { wait_ms: 100 })).answer, /nothing ready/)
  await call('fact_set', { entity: 'café', attribute: 'port', value: key })
  assert.match((await client.readResource({ uri: 'strata://entity/café' })).contents[0].text, new RegExp(key))
  await client.close()
  console.log(`ok: /mcp for the SDK client: ${key}`)
}

// --- the conformance suite -----------------------------------------------------------------------

// The suite's other scenarios call tools, prompts and resources that only its own test server has.
// conformance.mjs runs those that concern Strata's protocol code.
const scenarios = {
  '2025-11-25': ['server-initialize', 'ping', 'tools-list', 'resources-list', 'dns-rebinding-protection'],
  '2026-07-28': ['server-stateless', 'tools-list', 'resources-list', 'sep-2164-resource-not-found', 'caching',
    'http-header-validation', 'dns-rebinding-protection'],
}
// Single checks of these scenarios that need such a tool or prompt too.
const needTestServer = ['sep-2575-server-rejects-undeclared-capability', 'sep-2575-missing-capability-http-400',
  'sep-2575-http-server-no-independent-requests-on-stream', 'sep-2575-server-no-log-without-loglevel',
  'sep-2549-prompts-list-caching-hints']

function checksOf(revision, scenario) {
  const out = mkdtempSync(join(work, 'suite-'))
  const suite = join(modules, 'node_modules/@modelcontextprotocol/conformance/dist/index.js')
  spawnSync(process.execPath, ['--import', new URL('with_secret.mjs', import.meta.url).href, suite, 'server',
    '--url', url.href, '--spec-version', revision, '--scenario', scenario, '-o', out],
  { env: { STRATA_SECRET: secret }, stdio: 'ignore' })
  return readdirSync(out).flatMap((name) => JSON.parse(readFileSync(join(out, name, 'checks.json'), 'utf8')))
}

const faults = []
for (const [revision, names] of Object.entries(scenarios)) {
  for (const scenario of names) {
    const checks = checksOf(revision, scenario)
    const passed = checks.filter((check) => check.status === 'SUCCESS')
    const failed = checks.filter((check) => ['FAILURE', 'WARNING'].includes(check.status) && !needTestServer.includes(check.id))
    faults.push(...failed.map((check) => `${revision} ${scenario}: ${check.id}: ${check.errorMessage}`))
    if (passed.length === 0) faults.push(`${revision} ${scenario}: no check has passed`)
    console.log(`/mcp, ${revision}, ${scenario}: ${passed.length} checks passed`)
  }
}
assert.deepEqual(faults, [])
process.exit(0)
