subdir('rules')
subdir('ledger')
