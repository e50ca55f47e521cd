# Tests of growth.
