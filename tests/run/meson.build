# The tests of src/run/.
core_tests += {'run-leader': files('test_leader.c', '../../src/run/leader.c', '../../src/run/leader_brakes.c')}
core_tests += {'run-verdict': files('test_verdict.c', '../../src/run/verdict.c')}
