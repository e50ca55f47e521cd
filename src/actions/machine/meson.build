program_sources += files(
  'cluster_addresses.c',
  'cluster_values.c',
  'dashboard_link.c',
  'etcd_program.c',
  'machine_files.c',
  'notify_stop.c',
  'notify_store.c',
  'roster.c',
  'service_unit.c',
  'unit_text.c',
)
