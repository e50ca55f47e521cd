# Histories at the command boundary, and their checkers: docs/internals/checkers.md.
test('histories', python, args: ['-B', files('record.py'), strata, '--seed', '1'], timeout: 600)
test('histories-findings', bats, args: files('findings.bats'), env: cli_env, depends: [strata, strata_mortal],
  timeout: 120)
test('histories-answers', python, args: ['-B', files('known_answers.py')])
# A checker that is missing shows as a skipped test.
foreach checker : ['invariants', 'Porcupine', 'AWDIT']
  test('checker-' + checker.to_lower(), python, args: ['-B', files('known_histories.py'), checker], timeout: 120)
endforeach
