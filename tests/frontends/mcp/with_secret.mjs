// with_secret.mjs - the conformance suite has no option for a header. Loaded with --import, this adds the
// one of STRATA_SECRET to each request that the process makes, and changes nothing else.
import diagnostics from 'node:diagnostics_channel'
import http from 'node:http'
import { syncBuiltinESMExports } from 'node:module'

const bearer = `Bearer ${process.env.STRATA_SECRET}`

diagnostics.subscribe('undici:request:create', ({ request }) => request.addHeader('authorization', bearer))

const request = http.request
http.request = (...given) => request(...given).setHeader('authorization', bearer)
syncBuiltinESMExports()
