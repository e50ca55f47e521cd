program_sources += files(
  'cluster_options.c',
  'cluster_overview.c',
  'cmd_cluster_join.c',
  'cmd_cluster_keys.c',
  'cmd_cluster_manage.c',
  'cmd_cluster_start.c',
  'service_launch.c',
)
