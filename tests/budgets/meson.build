# Tests of budgets.
