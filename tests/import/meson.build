# Importing the records of other tools.
