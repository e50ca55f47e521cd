# Tests of machines.
