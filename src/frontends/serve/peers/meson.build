# HTTPS between machines. A build without these libraries has no cluster.
gnutls = dependency('gnutls', required: false)
has_peers = gnutls.found() and curl.found()
peers_dependencies = [microhttpd, curl, gnutls, dependency('threads')]
peers_sources = files(
  'peer_client.c',
  'peer_server.c',
  'peer_trust.c',
)
