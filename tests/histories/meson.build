# Tests of histories.
