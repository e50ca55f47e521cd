# Histories at the command boundary, and their checkers: docs/checkers.md.
python = find_program('python3')

test('test-machines', python, args: ['-B', files('../soak/check_machines.py'), strata], timeout: 300)
test('histories', python, args: ['-B', files('record.py'), strata], timeout: 600)
test('histories-findings', bats, args: files('findings.bats'), env: cli_env, depends: [strata, strata_mortal],
  timeout: 120)
test('histories-answers', python, args: ['-B', files('known_answers.py')])
# A checker that is missing shows as a skipped test.
foreach checker : ['invariants', 'Porcupine', 'AWDIT']
  test('checker-' + checker.to_lower(), python, args: ['-B', files('known_histories.py'), checker], timeout: 120)
endforeach
test('defects-histories', files('../defects_histories.sh'), env: defects_env,
  depends: [libstrata, program_archive, memory_core], suite: 'defects', timeout: 900, priority: 100)
