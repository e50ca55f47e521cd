test('defects-apply', files('check.py'))

# Each folder, and how many of its defects are tried at once: more where the tests mostly wait. A large folder has at
# least two, so that no processor is idle if it ends last.
defect_folders = {
  'archive': 2,
  'backup': 1,
  'budgets': 1,
  'cli': 6,
  'clients': 1,
  'core': 2,
  'document': 1,
  'engines': 1,
  'etcd': 2,
  'files': 2,
  'formats': 1,
  'git': 2,
  'ledger': 2,
  'lib': 2,
  'machines': 2,
  'mcp': 2,
  'merge': 1,
  'merges': 2,
  'night': 2,
  'operator': 1,
  'plans': 2,
  'redact': 2,
  'run': 2,
  'serve': 1,
  'store': 2,
  'sync': 3,
  'trees': 2,
  'undo': 1,
}
if has_agents
  defect_folders += {'remote': 4}
  defect_folders += {'access': 3}
endif
if has_cluster
  defect_folders += {'cluster': 4, 'exchange': 1}
endif
if linking != 'static'
  defect_folders += {'directories': 2}
endif
if is_variable('failing_malloc')
  defect_folders += {'faults': 1}
endif
if get_option('b_sanitize') != 'none'
  defect_folders += {'sanitizer': 1}
endif

foreach folder, jobs : defect_folders
  test('defects-' + folder, files('try.py'),
    args: ['--build', meson.project_build_root(), '--jobs', jobs.to_string(), folder],
    depends: programs, suite: folder == 'directories' ? ['defects', 'simulations'] : 'defects', timeout: 900, priority: 100)
endforeach

# Some defects show only if a log has several segments. So these tests are built again with small ones, and
# must pass that way too.
foreach name, folder : {'handles': 'api', 'merge': 'api', 'tasks': 'api/tasks', 'task_ends': 'api/tasks',
    'index': 'engine/store/index', 'identity': 'engine/store/log', 'mend': 'engine/store/log'}
  test(f'lib-@name@-small-segments', executable(f'test_lib_@name@_small', f'../@folder@/test_lib_@name@.c',
      objects: small_log, dependencies: library_test, link_args: lib_wraps.get(name, [])), timeout: 600)
endforeach
