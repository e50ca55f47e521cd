# The manual is true.
