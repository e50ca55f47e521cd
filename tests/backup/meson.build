# Tests of backup.
