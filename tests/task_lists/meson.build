# Reading task lists in Markdown.
