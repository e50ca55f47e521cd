# Tests of redact.
