subdir('mcp')
subdir('cli')
subdir('serve')
