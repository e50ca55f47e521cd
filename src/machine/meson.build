program_sources += files(
  'cluster_addresses.c',
  'cluster_values.c',
  'etcd_program.c',
  'machine_files.c',
  'notify_stop.c',
  'notify_store.c',
  'page_link.c',
  'roster.c',
  'service_unit.c',
)
