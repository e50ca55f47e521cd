foreach name : ['jest', 'vitest', 'pytest', 'cmake', 'go']
  test('project-' + name, files('with_tools.sh'), args: [name, meson.project_build_root() / 'project-tools'],
    env: cli_env + in_memory, depends: strata, timeout: 1200)
endforeach

# The others are slower. To run one: with_tools.sh NAME DIR confined
foreach name : ['cmake', 'go']
  test('project-' + name + '-confined', files('with_tools.sh'), args: [name, meson.project_build_root() / 'project-tools', 'confined'],
    env: cli_env + in_memory, depends: strata, timeout: 1200)
endforeach

# It needs the network and five tool chains, so it runs only on request: meson compile -C build public-projects
run_target('public-projects', command: [files('public_projects.sh'), strata, meson.project_build_root() / 'public-projects'])
