# The tests of src/runner/scheduler/.
core_tests += {'run-leader': files('test_leader.c', '../../../src/runner/scheduler/leader.c', '../../../src/runner/scheduler/leader_limits.c',
  '../../../src/runner/scheduler/leader_precedence.c', '../../../src/runner/scheduler/leader_reports.c', '../../../src/runner/scheduler/leader_suspect_tasks.c')}
core_tests += {'run-verdict': files('test_verdict.c', '../../../src/runner/scheduler/attempt_verdict.c')}

command_tests += {'run-limits': files('run_limits.bats')}
command_tests += {'run-shares': files('run_shares.bats')}
command_tests += {'run-channels': files('run_channels.bats')}
command_tests += {'leftover-fields': files('leftover_fields.bats')}
command_tests += {'run-outage-fields': files('outage_fields.bats')}
command_tests += {'run-fields': files('run_fields.bats')}
command_tests += {'run': files('run.bats')}
command_tests += {'run-bypass': files('run_bypass.bats')}
command_tests += {'run-guards': files('run_guards.bats')}
command_tests += {'run-causes': files('run_causes.bats')}
command_tests += {'run-processes': files('run_processes.bats')}
command_tests += {'run-sleep': files('run_sleep.bats')}
command_tests += {'run-outages': files('run_outages.bats')}
command_tests += {'run-morning': files('run_morning.bats')}
command_tests += {'run-outside': files('run_outside.bats')}
command_tests += {'run-left-work': files('run_left_work.bats')}
command_tests += {'run-own-work': files('run_own_work.bats')}
command_tests += {'run-mishaps': files('run_mishaps.bats')}
command_tests += {'run-partial': files('run_partial.bats')}
command_tests += {'run-second-day': files('run_second_day.bats')}
command_tests += {'run-prompt-facts': files('run_prompt_facts.bats')}
command_tests += {'run-proposal': files('run_proposal.bats')}
command_tests += {'run-fresh-check': files('fresh_check.bats')}
command_tests += {'run-fresh-verdict': files('fresh_verdict.bats')}
command_tests += {'run-repositories': files('repositories.bats')}
command_tests += {'run-try': files('run_try.bats')}
command_tests += {'run-trees': files('run_trees.bats')}
command_tests += {'run-briefs': files('run_briefs.bats')}
command_tests += {'run-tracked': files('run_tracked.bats')}
command_tests += {'run-shared': files('run_shared.bats')}
command_tests += {'run-transcripts': files('run_transcripts.bats')}
command_tests += {'run-unfinished': files('run_unfinished.bats')}
command_tests += {'run-voice': files('run_voice.bats')}
command_tests += {'run-turns': files('run_turns.bats')}
command_tests += {'budgets-work': files('work_budget.bats')}
command_tests += {'pending-work': files('work_summary.bats')}
command_tests += {'work': files('work.bats')}

test('run-night', files('night.py'), args: strata, timeout: 900)
command_tests += {'run-uninit': files('uninit.bats')}
command_tests += {'clean': files('clean.bats')}
command_tests += {'run-recipes': files('recipes.bats')}
command_tests += {'run-requests': files('run_requests.bats')}
command_tests += {'run-rules-file': files('run_rules_file.bats')}
if has_cluster
  command_tests += {'run-names': files('run_names.bats')}
endif
