# The etcd engine.
with_etcd = find_program('with_etcd.sh')

# The tests of the ledger once more, with each workspace in a cluster.
strata_in_cluster = executable('strata_in_cluster', 'in_cluster.c', objects: strata_mortal.extract_all_objects(recursive: true),
  include_directories: inc, dependencies: [jansson, sqlite], link_with: libstrata,
  link_args: '-Wl,--wrap=strata_init,--wrap=st_env_posix,--wrap=clock_gettime,--wrap=fdatasync')
