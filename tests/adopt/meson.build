# An existing QUEUE.md as the live queue.
