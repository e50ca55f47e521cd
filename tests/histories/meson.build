# Test machines, the fleet on them, and histories for third-party checkers: docs/checkers.md.
soak_dir = meson.project_source_root() / 'tests/soak'
python = find_program('python3')

test('test-machines', python, args: ['-B', soak_dir / 'check_machines.py', strata], timeout: 300)
