if has_cluster
  exchange_node = executable('node', 'node.c', '../../../../src/frontends/serve/peers/credential.c', peers_sources, exchange_sources,
    include_directories: inc, dependencies: peers_dependencies, link_with: libstrata)
  test('exchange-links', files('links.py'), env: cli_env + {'NODE': exchange_node.full_path()},
    depends: [strata, strata_mortal, exchange_node], timeout: 900)
endif
