# The routes for agents on other machines. A build without GnuTLS has none.
agents_sources = files(
  'agents_calls.c',
  'agents_authentication.c',
  'agents_headers.c',
  'agents_http.c',
  'agents_listener.c',
  'agents_mcp.c',
  'agents_retries.c',
  'agents_replies.c',
  'access_token_hashes.c',
  'agents_tls.c',
  'agents_waiting.c',
  'agents_watcher.c',
  'agents_workers.c',
)
