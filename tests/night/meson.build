# The simulator of a night (sim/night/night.h). It links only the core, so it also shows that these decisions are pure.
night_decisions = files('../../src/runner/merge_queue/land_queue.c', '../../src/runner/merge_queue/land_steps.c', '../../src/runner/scheduler/leader.c',
  '../../src/runner/scheduler/leader_limits.c', '../../src/runner/scheduler/leader_precedence.c', '../../src/runner/scheduler/leader_reports.c', '../../src/runner/scheduler/leader_suspect_tasks.c',
  '../../src/runner/scheduler/attempt_verdict.c')
night_decisions += files('../../src/runner/merge_queue/land_speculative.c', '../../src/runner/merge_queue/land_retries.c')
night_sources = []
foreach name : ['', '_checks', '_git', '_job', '_lander', '_leader', '_main', '_morning', '_person', '_race', '_search',
    '_seeds', '_workspace']
  night_sources += files(f'../../sim/night/night@name@.c')
endforeach

night = executable('night', night_sources, night_decisions, include_directories: inc, dependencies: xxhash,
  link_with: core, override_options: ['optimization=2'])

test('night-seeds', night, args: ['seeds', '1', '10000'], timeout: 600)
test('night-race', night, args: ['race', '2', '2', '1'], timeout: 600)
test('night-search', night, args: ['search', '3', '2', '1'], timeout: 600)
test('night-search-two-mishaps', night, args: ['search', '2', '2', '2'], timeout: 600)
test('night-search-ahead', night, args: ['ahead', '2', '2', '1'], timeout: 600)

requests = executable('requests', files('../../sim/night/requests.c', '../../src/runner/merge_queue/land_steps.c'), include_directories: inc,
  dependencies: xxhash, link_with: core, override_options: ['optimization=2'])
test('night-requests', requests, args: ['3'], timeout: 600)

fresh = executable('fresh', files('../../sim/night/fresh.c', '../../src/runner/scheduler/fresh_verdict.c', '../../src/runner/merge_queue/land_steps.c',
  '../../src/actions/output/approvals.c'), include_directories: inc, dependencies: xxhash, link_with: core, override_options: ['optimization=2'])
test('night-fresh', fresh, args: ['8'], timeout: 600)
