# The exchange of records between machines.
exchange_sources = files(
  'exchange_links.c',
  'exchange_peers.c',
  'exchange_watch.c',
)
