# One line per test.
