# Tests of outages.
