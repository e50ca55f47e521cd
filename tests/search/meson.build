# Search, and knowledge graphs.
